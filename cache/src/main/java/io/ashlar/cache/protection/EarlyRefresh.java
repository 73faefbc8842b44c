package io.ashlar.cache.protection;

import java.util.random.RandomGenerator;

/**
 * XFetch: refreshes a value at a random time shortly before it expires. Among many readers, one
 * refreshes it first, and the others never see it expire.
 *
 * <p>The rule is from Vattani, Chierichetti and Lowenstein, "Optimal Probabilistic Cache Stampede
 * Prevention", VLDB 8(8), 2015, section 3 and figure 2. A thread that reads a value at time t,
 * which took delta to load, reloads it if
 *
 * <pre>
 *   t - delta * beta * ln(u) >= end          u uniform in (0, 1]
 * </pre>
 *
 * <p>The gap is exponentially distributed with mean {@code beta * delta}, so a value that took
 * longer to load is refreshed earlier. Readers need not coordinate, so this also works across
 * processes. Within one process, in-flight refreshes are known, and only one is started. The more
 * readers there are, the earlier one of them samples a sufficient gap: with r reads per second,
 * about {@code beta * delta * ln(r * beta * delta)} before the end.
 *
 * <p>This implementation makes two additions. With {@code delta = 0} (a value that was put, or a
 * clock that did not advance) there is no early refresh. And the gap never reaches into the first
 * half of a value's lifetime; otherwise a value that takes longer to load than it lives would be
 * reloaded continuously.
 *
 * @param beta above 1 refreshes earlier, below 1 later; 0 never
 * @param random samples u
 */
record EarlyRefresh(double beta, RandomGenerator random) {
  /** The largest value of -ln(u), rounded up: the smallest u is 2^-53, which gives 36.7. */
  private static final double MAX_GAP = 37;

  boolean isDue(long remainingNanos, long lifetimeNanos, long deltaNanos) {
    double mean = beta * deltaNanos;
    if (remainingNanos > mean * MAX_GAP || remainingNanos > lifetimeNanos / 2) {
      return false; // nearly every read ends here, without a random draw
    }
    double u = 1 - random.nextDouble();
    return mean > 0 && -mean * Math.log(u) >= remainingNanos;
  }
}
