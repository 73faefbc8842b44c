package io.ashlar.resilience.shedding;

import io.ashlar.resilience.CallRejectedException;
import java.util.Objects;

/** Thrown when a {@link LoadShedder} rejects a request. */
public final class LoadShedException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /** The class of the request. */
  private final Criticality criticality;

  /** The reason. */
  private final ShedReason reason;

  /**
   * Creates a rejection.
   *
   * @param name the shedder
   * @param criticality the class of the request
   * @param reason the reason
   * @param retryAfterNanos nanoseconds until another attempt may succeed, not negative
   */
  public LoadShedException(
      String name, Criticality criticality, ShedReason reason, long retryAfterNanos) {
    super(name, retryAfterNanos);
    this.criticality = Objects.requireNonNull(criticality, "criticality");
    this.reason = Objects.requireNonNull(reason, "reason");
  }

  /** {@return the class of the request} */
  public Criticality criticality() {
    return criticality;
  }

  /** {@return the reason} */
  public ShedReason reason() {
    return reason;
  }

  @Override
  public String getMessage() {
    return "load shedder "
        + name()
        + " rejected the call, criticality="
        + criticality
        + ", reason="
        + reason
        + ", "
        + retryAfterText();
  }
}
