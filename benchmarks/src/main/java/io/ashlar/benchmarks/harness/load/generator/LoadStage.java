package io.ashlar.benchmarks.harness.load.generator;

/**
 * A load with a constant rate for some time.
 *
 * @param rate intended requests per second, above 0
 * @param arrivals distribution of the requests
 * @param seed seed of their times
 * @param lines maximum number of requests in flight, at least 1; one on each line
 * @param warmUpNanos time before the results count, at least 0
 * @param measuringNanos time that counts, above 0
 */
public record LoadStage(
    double rate, Arrivals arrivals, long seed, int lines, long warmUpNanos, long measuringNanos) {

  public LoadStage {
    if (!(rate > 0) || Double.isInfinite(rate)) {
      throw new IllegalArgumentException("rate=" + rate + ", must be finite and above 0");
    }
    if (lines < 1) {
      throw new IllegalArgumentException("lines=" + lines + ", must be >= 1");
    }
    if (warmUpNanos < 0 || measuringNanos <= 0) {
      throw new IllegalArgumentException(
          "warmUpNanos=" + warmUpNanos + ", measuringNanos=" + measuringNanos);
    }
  }

  /** Returns when the last request is due, in nanoseconds from the beginning. */
  public long endNanos() {
    return warmUpNanos + measuringNanos;
  }
}
