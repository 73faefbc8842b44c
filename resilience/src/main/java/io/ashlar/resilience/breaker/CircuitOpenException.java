package io.ashlar.resilience.breaker;

import io.ashlar.resilience.CallRejectedException;
import java.util.Objects;

/** Thrown when a circuit breaker rejects a call. */
public final class CircuitOpenException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /** The state that rejected the call. */
  private final CircuitState state;

  /**
   * Creates a rejection.
   *
   * @param name the breaker
   * @param state its state
   * @param retryAfterNanos nanoseconds until it may admit calls; {@link Long#MAX_VALUE} if its
   *     state must be set manually
   */
  public CircuitOpenException(String name, CircuitState state, long retryAfterNanos) {
    super(name, retryAfterNanos);
    this.state = Objects.requireNonNull(state, "state");
  }

  /** {@return the state that rejected the call} */
  public CircuitState state() {
    return state;
  }

  @Override
  public String getMessage() {
    return "circuit " + name() + " rejected the call, state=" + state + ", " + retryAfterText();
  }
}
