package io.ashlar.resilience.retry;

import java.time.Duration;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * A delay that doubles with each attempt, up to a maximum.
 *
 * @param firstNanos the first wait
 * @param maxNanos the longest wait
 */
record ExponentialDelay(long firstNanos, long maxNanos) {
  private static final Duration MAX_DELAY = Duration.ofDays(366);

  static ExponentialDelay of(Duration initialDelay, Duration maxDelay) {
    long firstNanos = checked("initialDelay", initialDelay);
    long maxNanos = checked("maxDelay", maxDelay);
    if (maxNanos < firstNanos) {
      throw new IllegalArgumentException(
          "maxDelay=" + maxDelay + ", must be >= initialDelay=" + initialDelay);
    }
    return new ExponentialDelay(firstNanos, maxNanos);
  }

  static long checked(String option, Duration value) {
    Objects.requireNonNull(value, option);
    if (value.isNegative() || value.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException(option + "=" + value + ", must be from 0 to " + MAX_DELAY);
    }
    return value.toNanos();
  }

  long nanos(int attempt) {
    int doublings = Math.max(attempt, 1) - 1;
    return firstNanos > 0 && doublings >= Long.numberOfLeadingZeros(firstNanos) - 1
        ? maxNanos
        : Math.min(maxNanos, firstNanos << doublings);
  }

  /** Returns a uniformly random delay from 0 to {@code nanos}, inclusive. */
  static long upTo(long nanos, RandomGenerator random) {
    return random.nextLong(nanos + 1);
  }
}
