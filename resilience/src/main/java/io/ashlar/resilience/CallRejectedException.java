package io.ashlar.resilience;

import java.time.Duration;
import java.util.Objects;

/**
 * A rejection: the call was not made. It says nothing about the service, so no guard counts it as a
 * failure, and no retry repeats it.
 *
 * <p>It has no stack trace and no suppressed exceptions, because an overloaded process rejects many
 * calls. The name identifies the guard that rejected.
 */
public class CallRejectedException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  /** The guard that rejected. */
  private final String name;

  /** {@link Long#MAX_VALUE} for never. */
  private final long retryAfterNanos;

  /**
   * Creates a rejection whose message is built on demand by {@link #getMessage}.
   *
   * @param name the guard that rejected
   * @param retryAfterNanos the nanoseconds until another attempt may succeed, not negative; {@link
   *     Long#MAX_VALUE} for never
   */
  protected CallRejectedException(String name, long retryAfterNanos) {
    this(name, "", retryAfterNanos);
  }

  /**
   * Creates a rejection.
   *
   * @param name the guard that rejected
   * @param message the reason
   * @param retryAfterNanos the nanoseconds until another attempt may succeed, not negative; {@link
   *     Long#MAX_VALUE} for never
   */
  public CallRejectedException(String name, String message, long retryAfterNanos) {
    super(message, null, false);
    this.name = Objects.requireNonNull(name, "name");
    this.retryAfterNanos = retryAfterNanos;
  }

  /**
   * Returns the name of the guard that rejected.
   *
   * @return the name given to its builder
   */
  public final String name() {
    return name;
  }

  /**
   * Returns how long to wait before another attempt. Other callers may be faster, so this is an
   * estimate.
   *
   * @return a time that is not negative; about 292 years ({@link Long#MAX_VALUE} nanoseconds) for
   *     never
   */
  public final Duration retryAfter() {
    return Duration.ofNanos(retryAfterNanos);
  }

  /**
   * Returns the same as {@link #retryAfter} without creating an object.
   *
   * @return nanoseconds, not negative; {@link Long#MAX_VALUE} for never
   */
  public final long retryAfterNanos() {
    return retryAfterNanos;
  }

  @Override
  public Outcome outcome() {
    return Outcome.NONE;
  }

  @Override
  public boolean maybeExecuted() {
    return false;
  }

  /**
   * {@return the waiting time as a part of a message, for example {@code retryAfter=PT0.5S} or
   * {@code retryAfter=never}}
   */
  protected final String retryAfterText() {
    return "retryAfter=" + (retryAfterNanos == Long.MAX_VALUE ? "never" : retryAfter().toString());
  }
}
