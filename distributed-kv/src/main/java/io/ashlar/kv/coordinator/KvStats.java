package io.ashlar.kv.coordinator;

import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownWriteOutcomeException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * How many calls of each kind have ended with which outcome, and how long they took. Written by the
 * node's thread, and read by any.
 */
public final class KvStats {
  /** The outcomes, as metrics show them. */
  public enum Outcome {
    SUCCESS(0),
    NOT_ENOUGH_REPLICAS(1),
    UNKNOWN_OUTCOME(2),
    OVERLOADED(3),
    CLOCK_SKEW(4),
    OTHER(5);

    /** The place among the constants. */
    final int index;

    Outcome(int index) {
      this.index = index;
    }

    static Outcome of(@Nullable Throwable failure) {
      if (failure == null) {
        return SUCCESS;
      } else if (failure instanceof NotEnoughReplicasException) {
        return NOT_ENOUGH_REPLICAS;
      } else if (failure instanceof UnknownWriteOutcomeException) {
        return UNKNOWN_OUTCOME;
      } else if (failure instanceof OverloadedException) {
        return OVERLOADED;
      }
      return failure instanceof ClockSkewException ? CLOCK_SKEW : OTHER;
    }
  }

  /** The first bucket ends at 2^14 ns, 16 microseconds, and each one is twice as wide. */
  private static final int FIRST_BITS = 14;

  public static final int BUCKETS = 23;

  private static final int OUTCOMES = Outcome.values().length;
  private static final int NANOS = OUTCOMES + BUCKETS;
  private static final int SIZE = NANOS + 1;

  private final AtomicLongArray counts = new AtomicLongArray(SIZE * OperationKind.values().length);

  /** The calls of each kind that were rejected before they reached the node's thread. */
  private final AtomicLongArray rejected = new AtomicLongArray(OperationKind.values().length);

  private final LongAdder repairs = new LongAdder();

  void addRepair() {
    repairs.increment();
  }

  /** Returns how often reads have sent a cell to replicas without it. */
  public long repairs() {
    return repairs.sum();
  }

  /** Counts a call as overloaded, without a duration. May be called by any thread. */
  public void addRejected(OperationKind kind) {
    rejected.incrementAndGet(kind.index);
  }

  void add(OperationKind kind, @Nullable Throwable failure, long nanos) {
    int first = kind.index * SIZE;
    int bits = Long.SIZE - Long.numberOfLeadingZeros(Math.max(nanos, 0));
    int bucket = Math.min(Math.max(bits - FIRST_BITS, 0), BUCKETS - 1);
    increase(first + Outcome.of(failure).index, 1);
    increase(first + OUTCOMES + bucket, 1);
    increase(first + NANOS, Math.max(nanos, 0));
  }

  private void increase(int index, long by) {
    counts.setRelease(index, counts.getPlain(index) + by);
  }

  public long count(OperationKind kind, Outcome outcome) {
    long ended = counts.get(kind.index * SIZE + outcome.index);
    return outcome == Outcome.OVERLOADED ? ended + rejected.get(kind.index) : ended;
  }

  /** Returns how many calls have a duration. */
  public long total(OperationKind kind) {
    return countUpTo(kind, BUCKETS - 1);
  }

  public long totalNanos(OperationKind kind) {
    return counts.get(kind.index * SIZE + NANOS);
  }

  /** Returns how many calls took less than the end of a bucket. */
  public long countUpTo(OperationKind kind, int bucket) {
    long sum = 0;
    for (int i = 0; i <= bucket; i++) {
      sum += counts.get(kind.index * SIZE + OUTCOMES + i);
    }
    return sum;
  }

  /** Returns the end of a bucket in nanoseconds; the last one has none. */
  public static long endOf(int bucket) {
    return bucket == BUCKETS - 1 ? Long.MAX_VALUE : 1L << (FIRST_BITS + bucket);
  }
}
