package io.ashlar.examples.simulators.balancing;

/** Counts latencies, for percentiles with an error of one percent. Not thread-safe. */
final class Latencies {
  /**
   * A bucket's number consists of the exponent of a {@code double} and the first 7 of its 52
   * fraction bits, so each power of two has 128 buckets. These are the remaining bits.
   */
  private static final int DROPPED_BITS = 45;

  private static final int FIRST_BUCKET = bucket(1);

  private final long[] counts = new long[bucket(Long.MAX_VALUE) - FIRST_BUCKET + 1];
  private long total;

  private static int bucket(double nanos) {
    return (int) (Double.doubleToRawLongBits(nanos) >>> DROPPED_BITS);
  }

  void add(long nanos) {
    counts[bucket((double) Math.max(nanos, 1)) - FIRST_BUCKET]++;
    total++;
  }

  void addAll(Latencies others) {
    for (int i = 0; i < counts.length; i++) {
      counts[i] += others.counts[i];
    }
    total += others.total;
  }

  long total() {
    return total;
  }

  /** Returns the latency that a share of the calls did not exceed; 0 if there were no calls. */
  double nanosAt(double share) {
    long rank = (long) Math.ceil(share * total);
    long seen = 0;
    for (int i = 0; i < counts.length; i++) {
      seen += counts[i];
      if (seen >= rank && seen > 0) {
        // The upper bound of this bucket is the lowest value of the next one.
        return Double.longBitsToDouble((long) (i + FIRST_BUCKET + 1) << DROPPED_BITS);
      }
    }
    return 0;
  }
}
