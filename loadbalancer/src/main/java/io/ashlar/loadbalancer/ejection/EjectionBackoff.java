package io.ashlar.loadbalancer.ejection;

import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import java.time.Duration;

/**
 * Decides how long ejections last. Each one is twice as long as the previous one, up to 30 seconds
 * or twice the first, whichever is more.
 *
 * <p>The first ejection is short because most outages are restarts. If it outlasted them, the
 * ejections of a rolling restart would add up, and overload the remaining servers.
 */
public final class EjectionBackoff {
  /** The default duration of the first ejection. */
  public static final Duration DEFAULT_FIRST = Duration.ofSeconds(1);

  private static final Duration USUAL_MAX = Duration.ofSeconds(30);
  private static final int FACTOR = 2;

  private EjectionBackoff() {}

  /**
   * Sets the open-state waits of an endpoint's circuit breaker.
   *
   * @param breaker the builder of that breaker
   * @param first the duration of the first ejection, above 0
   * @return the same builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public static CircuitBreakerBuilder configure(CircuitBreakerBuilder breaker, Duration first) {
    Duration second = first.multipliedBy(FACTOR);
    return breaker.openWait(first, FACTOR, second.compareTo(USUAL_MAX) > 0 ? second : USUAL_MAX);
  }
}
