package io.ashlar.resilience.timeout;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import java.time.Duration;
import java.util.Objects;

/**
 * Thrown when a call exceeds the limit of a {@link TimeLimiter}. The call may still be running, so
 * it is unknown whether it took effect. This exception has no stack trace.
 */
public final class TimeLimitExceededException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  /** The time limiter. */
  private final String name;

  /** The limit. */
  private final Duration limit;

  /**
   * Creates an exception.
   *
   * @param name the time limiter
   * @param limit the limit
   */
  public TimeLimitExceededException(String name, Duration limit) {
    super("time limit " + name + " exceeded, limit=" + limit, null, false);
    this.name = Objects.requireNonNull(name, "name");
    this.limit = limit;
  }

  /**
   * Returns the name of the time limiter.
   *
   * @return the name given to the builder
   */
  public String name() {
    return name;
  }

  /**
   * Returns the limit.
   *
   * @return a positive time
   */
  public Duration limit() {
    return limit;
  }

  @Override
  public Outcome outcome() {
    return Outcome.TIMEOUT;
  }
}
