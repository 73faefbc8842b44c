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
 * of the first probe applies immediately. Immutable: each method returns a copy, or throws an
 * {@link IllegalArgumentException} for a value that is out of range.
 */
public final class ActiveChecks {
  private final HealthProbe probe;
  private final Duration interval;
  private final Duration fastInterval;
  private final Duration timeout;
  private final int rise;
  private final int fall;
  private final double jitter;

  private ActiveChecks(
      HealthProbe probe,
      Duration interval,
      Duration fastInterval,
      Duration timeout,
      int rise,
      int fall,
      double jitter) {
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
    this.probe = probe;
    this.interval = interval;
    this.fastInterval = fastInterval;
    this.timeout = timeout;
    this.rise = rise;
    this.fall = fall;
    this.jitter = jitter;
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
   * @param interval the delay between the end of one probe and the next; above 0
   * @param fastInterval the interval while the latest probe contradicts the state; above 0
   * @return a copy
   */
  public ActiveChecks every(Duration interval, Duration fastInterval) {
    return new ActiveChecks(probe, interval, fastInterval, timeout, rise, fall, jitter);
  }

  /**
   * Sets the timeout.
   *
   * @param timeout the timeout of each probe; above 0
   * @return a copy
   */
  public ActiveChecks within(Duration timeout) {
    return new ActiveChecks(probe, interval, fastInterval, timeout, rise, fall, jitter);
  }

  /**
   * Sets the thresholds.
   *
   * @param rise consecutive successes that make an endpoint healthy; at least 1
   * @param fall consecutive failures that make an endpoint unhealthy; at least 1
   * @return a copy
   */
  public ActiveChecks thresholds(int rise, int fall) {
    return new ActiveChecks(probe, interval, fastInterval, timeout, rise, fall, jitter);
  }

  /**
   * Sets the jitter, so that many balancers do not probe at the same time.
   *
   * @param jitter the random part of each interval, from 0 to 1
   * @return a copy
   */
  public ActiveChecks jitter(double jitter) {
    return new ActiveChecks(probe, interval, fastInterval, timeout, rise, fall, jitter);
  }

  /** {@return the probe that checks an endpoint} */
  public HealthProbe probe() {
    return probe;
  }

  /** {@return the delay between the end of one probe and the next} */
  public Duration interval() {
    return interval;
  }

  /** {@return the interval while the latest probe contradicts the state} */
  public Duration fastInterval() {
    return fastInterval;
  }

  /** {@return the timeout of each probe} */
  public Duration timeout() {
    return timeout;
  }

  /** {@return the consecutive successes that make an endpoint healthy} */
  public int rise() {
    return rise;
  }

  /** {@return the consecutive failures that make an endpoint unhealthy} */
  public int fall() {
    return fall;
  }

  /** {@return the random part of each interval, from 0 to 1} */
  public double jitter() {
    return jitter;
  }

  @Override
  public String toString() {
    return "ActiveChecks[probe=%s, interval=%s, fastInterval=%s, timeout=%s, rise=%s, fall=%s, jitter=%s]"
        .formatted(probe, interval, fastInterval, timeout, rise, fall, jitter);
  }
}
