package io.ashlar.resilience.retry;

import java.time.Duration;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * The exponential wait, and its random shares.
 *
 * @param firstNanos the first wait
 * @param mostNanos the longest wait
 */
record ExponentialDelay(long firstNanos, long mostNanos) {
  private static final Duration LONGEST = Duration.ofDays(366);

  static ExponentialDelay of(Duration initialDelay, Duration maxDelay) {
    long firstNanos = checked("initialDelay", initialDelay);
    long mostNanos = checked("maxDelay", maxDelay);
    if (mostNanos < firstNanos) {
      throw new IllegalArgumentException(
          "maxDelay=" + maxDelay + ", must be >= initialDelay=" + initialDelay);
    }
    return new ExponentialDelay(firstNanos, mostNanos);
  }

  static long checked(String option, Duration value) {
    Objects.requireNonNull(value, option);
    if (value.isNegative() || value.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(option + "=" + value + ", must be from 0 to " + LONGEST);
    }
    return value.toNanos();
  }

  long nanos(int attempt) {
    int doublings = Math.max(attempt, 1) - 1;
    return firstNanos > 0 && doublings >= Long.numberOfLeadingZeros(firstNanos) - 1
        ? mostNanos
        : Math.min(mostNanos, firstNanos << doublings);
  }

  /** From 0 to a number of nanoseconds, both included. */
  static long upTo(long nanos, RandomGenerator random) {
    return random.nextLong(nanos + 1);
  }
}
