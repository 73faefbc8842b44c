package io.ashlar.resilience.retry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Estimates a quantile of recent latencies, with an error of at most 12.5%.
 *
 * <p>Latencies are counted in buckets, eight per power of two. A generation ends after a number of
 * samples; the quantile is then computed from that generation and the previous one, so it follows a
 * change within two generations. The first generation ends as soon as it has enough samples for the
 * quantile, so that quiet services do not wait for hours. Adding is one atomic increment; only the
 * thread that ends a generation takes a lock, if it is free.
 */
final class LatencyQuantile {
  /** Each power of two is divided into 2<sup>SUB_BITS</sup> buckets. */
  private static final int SUB_BITS = 3;

  private static final int BUCKETS = (Long.SIZE - SUB_BITS) << SUB_BITS;
  private static final int TOTAL_INDEX = BUCKETS;

  private final double quantile;

  /** The number of samples after which a generation ends. */
  private final int generation;

  private final int firstGeneration;
  private final ReentrantLock lock = new ReentrantLock();

  /** The count of each bucket, followed by the total. Replaced under the lock. */
  private volatile AtomicLongArray current = new AtomicLongArray(BUCKETS + 1);

  private volatile AtomicLongArray previous = new AtomicLongArray(BUCKETS + 1);

  /** Computed at the end of each generation; -1 before the first. Written under the lock. */
  private volatile long value = -1;

  LatencyQuantile(double quantile, int generation) {
    this.quantile = quantile;
    this.generation = generation;
    this.firstGeneration = Math.min(generation, (int) Math.ceil(1 / (1 - quantile)));
  }

  void add(long nanos) {
    AtomicLongArray counts = current;
    counts.incrementAndGet(bucketOf(Math.max(nanos, 0)));
    int needed = value < 0 ? firstGeneration : generation;
    if (counts.incrementAndGet(TOTAL_INDEX) >= needed && lock.tryLock()) {
      try {
        endGeneration(counts);
      } finally {
        lock.unlock();
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // detects that another thread ended the generation
  @GuardedBy("lock")
  private void endGeneration(AtomicLongArray ended) {
    if (current != ended) {
      return;
    }
    value = quantileOf(ended, previous);
    previous = ended;
    current = new AtomicLongArray(BUCKETS + 1);
  }

  private long quantileOf(AtomicLongArray one, AtomicLongArray other) {
    long total = 0;
    for (int i = 0; i < BUCKETS; i++) {
      total += one.get(i) + other.get(i);
    }
    long rank = (long) Math.ceil(total * quantile);
    int index = 0;
    for (long seen = 0; index < BUCKETS; index++) {
      seen += one.get(index) + other.get(index);
      if (seen >= rank) {
        break;
      }
    }
    return highest(index);
  }

  /**
   * Returns the quantile in nanoseconds, at most 12.5% too high, or -1 if there have been too few
   * samples.
   */
  long nanos() {
    return value;
  }

  static int bucketOf(long nanos) {
    int doublings = Math.max(Long.SIZE - 1 - SUB_BITS - Long.numberOfLeadingZeros(nanos | 1), 0);
    return (int) ((long) doublings << SUB_BITS) + (int) (nanos >>> doublings);
  }

  /** Returns the highest latency that falls into a bucket. */
  static long highest(int index) {
    int doublings = Math.max((index >>> SUB_BITS) - 1, 0);
    long sub = index - ((long) doublings << SUB_BITS);
    return ((sub + 1) << doublings) - 1;
  }
}
