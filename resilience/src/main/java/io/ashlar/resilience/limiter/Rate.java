package io.ashlar.resilience.limiter;

import java.time.Duration;
import java.util.Objects;

/**
 * A number of permits per period, such as "100 a second" or "1 a day". It is stored as a ratio of
 * two integers, so nothing is rounded.
 *
 * @param permits at least 1
 * @param period from 1 nanosecond to 100 years
 */
public record Rate(long permits, Duration period) {
  private static final Duration MAX_PERIOD = Duration.ofDays(36_525);

  /**
   * Creates a rate.
   *
   * @param permits at least 1
   * @param period from 1 nanosecond to 100 years
   * @throws IllegalArgumentException if an argument is out of range
   */
  public Rate {
    Objects.requireNonNull(period, "period");
    if (permits < 1) {
      throw new IllegalArgumentException("permits=" + permits + ", must be >= 1");
    }
    if (period.isNegative() || period.isZero() || period.compareTo(MAX_PERIOD) > 0) {
      throw new IllegalArgumentException("period=" + period + ", must be from 1 ns to 100 years");
    }
  }

  /**
   * {@return a rate}
   *
   * @param permits at least 1
   * @param period from 1 nanosecond to 100 years
   */
  public static Rate of(long permits, Duration period) {
    return new Rate(permits, period);
  }

  /**
   * {@return a rate of the given number of permits per second}
   *
   * @param permits at least 1
   */
  public static Rate perSecond(long permits) {
    return new Rate(permits, Duration.ofSeconds(1));
  }

  /**
   * {@return a rate of the given number of permits per minute}
   *
   * @param permits at least 1
   */
  public static Rate perMinute(long permits) {
    return new Rate(permits, Duration.ofMinutes(1));
  }

  /** Returns the period in nanoseconds, at least 1. */
  long periodNanos() {
    return period.toNanos();
  }

  @Override
  public String toString() {
    return permits + "/" + period;
  }
}
