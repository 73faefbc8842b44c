package io.ashlar.rpc.call;

import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.wire.StatusCodes;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one method: how many ended with which code, and how long they took. Recording one
 * costs three additions. Thread-safe.
 */
public final class CallStats {
  /** The first bucket ends at 2^14 ns, 16 microseconds, and each one is twice as wide. */
  private static final int FIRST_BITS = 14;

  /** The last bucket but one ends after 34 seconds. */
  public static final int BUCKETS = 23;

  private static final int CODES = StatusCode.values().length + 1;
  private static final int NANOS = CODES + BUCKETS;

  private final AtomicLongArray counts = new AtomicLongArray(NANOS + 1);

  /** Adds a call; null is a success. */
  public void add(@Nullable StatusCode code, long nanos) {
    long time = Math.max(nanos, 0);
    int bits = Long.SIZE - Long.numberOfLeadingZeros(time);
    int bucket = Math.min(Math.max(bits - FIRST_BITS, 0), BUCKETS - 1);
    counts.getAndIncrement(code == null ? 0 : StatusCodes.numberOf(code));
    counts.getAndIncrement(CODES + bucket);
    counts.getAndAdd(NANOS, time);
  }

  /** Returns the number of calls that ended with a code, or successfully for null. */
  public long count(@Nullable StatusCode code) {
    return counts.get(code == null ? 0 : StatusCodes.numberOf(code));
  }

  public long total() {
    long total = 0;
    for (int i = 0; i < CODES; i++) {
      total += counts.get(i);
    }
    return total;
  }

  public long failures() {
    return total() - count(null);
  }

  public long totalNanos() {
    return counts.get(NANOS);
  }

  /** Returns how many calls took less than the end of a bucket. */
  public long countUpTo(int bucket) {
    long sum = 0;
    for (int i = 0; i <= bucket; i++) {
      sum += counts.get(CODES + i);
    }
    return sum;
  }

  /** Returns the end of a bucket in nanoseconds; the last one has none. */
  public static long endOf(int bucket) {
    return bucket == BUCKETS - 1 ? Long.MAX_VALUE : 1L << (FIRST_BITS + bucket);
  }
}
