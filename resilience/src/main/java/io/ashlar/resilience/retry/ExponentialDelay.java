package io.ashlar.resilience.retry;

import java.time.Duration;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * A delay that grows by a factor with each attempt, up to a maximum.
 *
 * @param firstNanos the first wait
 * @param factor the ratio of each wait to the previous one
 * @param maxNanos the longest wait
 */
record ExponentialDelay(long firstNanos, double factor, long maxNanos) {
  private static final Duration MAX_DELAY = Duration.ofDays(366);

  static ExponentialDelay doubling(Duration initialDelay, Duration maxDelay) {
    return of(initialDelay, 2, maxDelay);
  }

  static ExponentialDelay of(Duration initialDelay, double factor, Duration maxDelay) {
    if (!(factor >= 1 && Double.isFinite(factor))) {
      throw new IllegalArgumentException("factor=" + factor + ", must be finite and >= 1");
    }
    long firstNanos = checked("initialDelay", initialDelay);
    long maxNanos = checked("maxDelay", maxDelay);
    if (maxNanos < firstNanos) {
      throw new IllegalArgumentException(
          "maxDelay=" + maxDelay + ", must be >= initialDelay=" + initialDelay);
    }
    return new ExponentialDelay(firstNanos, factor, maxNanos);
  }

  static long checked(String option, Duration value) {
    Objects.requireNonNull(value, option);
    if (value.isNegative() || value.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException(option + "=" + value + ", must be from 0 to " + MAX_DELAY);
    }
    return value.toNanos();
  }

  long nanos(int attempt) {
    // If the power overflows, rounding yields the largest long, or 0 if the first wait is 0.
    double growth = Math.pow(factor, Math.max(attempt, 1) - 1);
    return Math.min(maxNanos, Math.round(firstNanos * growth));
  }

  /** Returns a uniformly random delay from 0 to {@code nanos}, inclusive. */
  static long upTo(long nanos, RandomGenerator random) {
    return random.nextLong(nanos + 1);
  }
}
