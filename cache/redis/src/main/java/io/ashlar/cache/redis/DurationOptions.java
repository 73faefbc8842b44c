package io.ashlar.cache.redis;

import java.time.Duration;
import java.util.Objects;

/**
 * Validates durations given as options and converts them to nanoseconds.
 *
 * <p>Durations are capped at 146 years. A capped duration can be added to a nanosecond timestamp,
 * and the sum can be compared with another timestamp by subtraction, without overflow.
 */
final class DurationOptions {
  /** 146 years in nanoseconds. */
  static final long MAX_NANOS = 1L << 62;

  private DurationOptions() {}

  /**
   * Converts a duration that must be more than zero.
   *
   * @param option the name of the option, for the message
   * @param value the duration
   * @return the duration in nanoseconds, from 1 to {@link #MAX_NANOS}
   * @throws IllegalArgumentException if the duration is not positive
   */
  static long positive(String option, Duration value) {
    Objects.requireNonNull(value, option);
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(option + "=" + value + ", must be > 0");
    }
    return capped(value);
  }

  /**
   * Converts a duration that may be zero.
   *
   * @param option the name of the option, for the message
   * @param value the duration
   * @return the duration in nanoseconds, from 0 to {@link #MAX_NANOS}
   * @throws IllegalArgumentException if the duration is negative
   */
  static long notNegative(String option, Duration value) {
    Objects.requireNonNull(value, option);
    if (value.isNegative()) {
      throw new IllegalArgumentException(option + "=" + value + ", must be >= 0");
    }
    return capped(value);
  }

  private static long capped(Duration value) {
    return value.compareTo(Duration.ofNanos(MAX_NANOS)) < 0 ? value.toNanos() : MAX_NANOS;
  }
}
