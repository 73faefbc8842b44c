package io.ashlar.examples.course.homework;

import java.util.Arrays;

/**
 * Week 9: estimates percentiles within 10%, in a fixed amount of memory. Latencies range from one
 * microsecond to a billion. Keep all state in {@code counts}.
 */
public final class LatencyHistogram {
  /** Each bucket begins 10% above the previous one, so 218 buckets reach a billion. */
  private static final double GROWTH = 1.1;

  final long[] counts = new long[256];

  public void record(long micros) {
    counts[(int) (Math.log(micros) / Math.log(GROWTH))]++;
  }

  /**
   * Estimates the smallest latency that at least this percentage of the recorded ones do not
   * exceed. The percentage is from 1 to 100, and at least one latency has been recorded.
   */
  public double percentile(int percent) {
    long total = Arrays.stream(counts).sum();
    int bucket = 0;
    long seen = counts[0];
    while (seen * 100 < total * percent) {
      seen += counts[++bucket];
    }
    return Math.pow(GROWTH, bucket + 0.5);
  }

  /** Adds the latencies of another server. This is why monitoring systems collect histograms. */
  public void add(LatencyHistogram other) {
    Arrays.setAll(counts, bucket -> counts[bucket] + other.counts[bucket]);
  }
}
