package io.ashlar.resilience;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a guard rejects a call without executing it. A rejection says nothing about the
 * service, so no guard counts it as a failure, and it is never retried.
 *
 * <p>It has no stack trace and no suppressed exceptions, because an overloaded process rejects many
 * calls. The name identifies the guard that rejected the call.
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
   * @param name the guard that rejected the call
   * @param retryAfterNanos the nanoseconds until another attempt may succeed, not negative; {@link
   *     Long#MAX_VALUE} for never
   */
  protected CallRejectedException(String name, long retryAfterNanos) {
    this(name, "", retryAfterNanos);
  }

  /**
   * Creates a rejection.
   *
   * @param name the guard that rejected the call
   * @param message the reason
   * @param retryAfterNanos the nanoseconds until another attempt may succeed, not negative; {@link
   *     Long#MAX_VALUE} for never
   */
  public CallRejectedException(String name, String message, long retryAfterNanos) {
    this(name, message, retryAfterNanos, null);
  }

  CallRejectedException(
      String name, String message, long retryAfterNanos, @Nullable Throwable cause) {
    super(message, cause);
    this.name = Objects.requireNonNull(name, "name");
    this.retryAfterNanos = retryAfterNanos;
  }

  /**
   * Returns the name of the guard that rejected the call.
   *
   * @return the name given to its builder
   */
  public final String name() {
    return name;
  }

  /**
   * Returns how long to wait before another attempt. This is an estimate, because other callers may
   * use the freed capacity first.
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
