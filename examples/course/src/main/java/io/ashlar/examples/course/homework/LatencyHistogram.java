package io.ashlar.examples.course.homework;

import java.util.Arrays;

/**
 * Week 9: estimates percentiles within 10%, in a fixed amount of memory. Latencies range from one
 * microsecond to a billion. Keep all state in {@code counts}.
 */
public final class LatencyHistogram {
  final long[] counts = new long[256];

  public void record(long micros) {
    throw new Todo("Let each bucket be 10 % wider than the last. A logarithm finds the bucket.");
  }

  /**
   * Estimates the smallest latency that at least this percentage of the recorded ones do not
   * exceed. The percentage is from 1 to 100, and at least one latency has been recorded.
   */
  public double percentile(int percent) {
    throw new Todo("Add up the counts until they reach the percentage of their total.");
  }

  /** Adds the latencies of another server. This is why monitoring systems collect histograms. */
  public void add(LatencyHistogram other) {
    Arrays.setAll(counts, bucket -> counts[bucket] + other.counts[bucket]);
  }
}
