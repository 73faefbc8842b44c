package io.ashlar.loadbalancer.health;

import java.time.Duration;
import java.util.Objects;

/**
 * The schedule of health checks, and the conditions for a change of health.
 *
 * <pre>{@code
 * ActiveChecks.by(new HttpProbe("/health")).within(Duration.ofMillis(500)).thresholds(2, 2)
 * }</pre>
 *
 * <p>A healthy endpoint becomes unhealthy after {@code fall} consecutive failures, and healthy
 * again after {@code rise} consecutive successes. In between, it is probed more often. The result
 * of the first probe applies immediately. Immutable: each method returns a copy.
 *
 * @param probe checks an endpoint
 * @param interval the delay between the end of one probe and the next; above 0
 * @param fastInterval the interval while the latest probe contradicts the state; above 0
 * @param timeout the timeout of each probe; above 0
 * @param rise consecutive successes that make an endpoint healthy; at least 1
 * @param fall consecutive failures that make an endpoint unhealthy; at least 1
 * @param jitter the random part of each interval, from 0 to 1, so that many balancers do not probe
 *     at the same time
 */
public record ActiveChecks(
    HealthProbe probe,
    Duration interval,
    Duration fastInterval,
    Duration timeout,
    int rise,
    int fall,
    double jitter) {
  /**
   * Checks the components.
   *
   * @param probe see the record
   * @param interval see the record
   * @param fastInterval see the record
   * @param timeout see the record
   * @param rise see the record
   * @param fall see the record
   * @param jitter see the record
   * @throws IllegalArgumentException if one of them is out of range
   */
  public ActiveChecks {
    Objects.requireNonNull(probe, "probe");
    requirePositive("interval", interval);
    requirePositive("fastInterval", fastInterval);
    requirePositive("timeout", timeout);
    if (rise < 1 || fall < 1) {
      throw new IllegalArgumentException("rise=" + rise + ", fall=" + fall + ", must be >= 1");
    }
    if (!(jitter >= 0 && jitter <= 1)) {
      throw new IllegalArgumentException("jitter=" + jitter + ", must be from 0 to 1");
    }
  }

  private static void requirePositive(String name, Duration duration) {
    if (duration.isNegative() || duration.isZero()) {
      throw new IllegalArgumentException(name + "=" + duration + ", must be above 0");
    }
  }

  /**
   * {@return checks with default options: an interval of 5 seconds, or 1 second after a
   * contradicting probe, a timeout of 1 second, 2 successes or 3 failures for a change, and a
   * jitter of 0.1}
   *
   * @param probe checks an endpoint
   */
  public static ActiveChecks by(HealthProbe probe) {
    return new ActiveChecks(
        probe, Duration.ofSeconds(5), Duration.ofSeconds(1), Duration.ofSeconds(1), 2, 3, 0.1);
  }

  /**
   * Sets the intervals.
   *
   * @param usual the delay between the end of one probe and the next
   * @param fast the interval while the latest probe contradicts the state
   * @return a copy
   */
  public ActiveChecks every(Duration usual, Duration fast) {
    return new ActiveChecks(probe, usual, fast, timeout, rise, fall, jitter);
  }

  /**
   * Sets the timeout.
   *
   * @param newTimeout the timeout of each probe; above 0
   * @return a copy
   */
  public ActiveChecks within(Duration newTimeout) {
    return new ActiveChecks(probe, interval, fastInterval, newTimeout, rise, fall, jitter);
  }

  /**
   * Sets the thresholds.
   *
   * @param newRise consecutive successes that make an endpoint healthy
   * @param newFall consecutive failures that make an endpoint unhealthy
   * @return a copy
   */
  public ActiveChecks thresholds(int newRise, int newFall) {
    return new ActiveChecks(probe, interval, fastInterval, timeout, newRise, newFall, jitter);
  }
}
