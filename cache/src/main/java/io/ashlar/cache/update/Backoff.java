package io.ashlar.cache.update;

import java.util.random.RandomGenerator;

/**
 * Calculates the pause before a failed write is retried. The pause doubles with each failure, up to
 * a maximum, and is shortened by a random fraction of up to a half, so that processes that failed
 * together do not retry together. The fraction is sampled once per batch, so that its keys can be
 * retried together.
 *
 * @param firstNanos the pause after the first failure, before it is shortened
 * @param longestNanos the longest pause
 * @param random samples the fraction
 */
record Backoff(long firstNanos, long longestNanos, RandomGenerator random) {

  /**
   * Samples the fraction by which the pauses of a batch are shortened, from 0 to less than a half.
   */
  double draw() {
    return random.nextDouble() / 2;
  }

  /** Returns the pause after the given number of consecutive failures, which must be at least 1. */
  long nanos(int failures, double shorter) {
    int doublings = Math.min(failures - 1, Long.SIZE - 2);
    long whole = firstNanos > longestNanos >> doublings ? longestNanos : firstNanos << doublings;
    return whole - (long) (whole * shorter);
  }
}
