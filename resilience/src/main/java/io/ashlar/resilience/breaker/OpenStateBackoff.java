package io.ashlar.resilience.breaker;

/**
 * Computes how long a circuit stays open, using exponential backoff with jitter.
 *
 * @param firstNanos the first wait
 * @param factor the ratio between consecutive waits, at least 1
 * @param longestNanos the limit
 * @param jitter the maximum fraction by which a wait is shortened, from 0 to 1
 */
record OpenStateBackoff(long firstNanos, double factor, long longestNanos, double jitter) {
  /**
   * Returns the wait in nanoseconds.
   *
   * @param openings the number of consecutive openings, from 1
   * @param randomFraction from 0 to 1
   */
  long nanos(int openings, double randomFraction) {
    double grown = firstNanos * Math.pow(factor, Math.max(openings, 1) - 1.0);
    long wait = grown < longestNanos ? (long) grown : longestNanos;
    return wait - (long) (wait * jitter * randomFraction);
  }
}
