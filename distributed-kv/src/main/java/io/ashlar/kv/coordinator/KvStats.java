package io.ashlar.kv.coordinator;

import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownOutcomeException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts completed calls by kind and outcome. The event loop writes the counts, and any thread may
 * read them.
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

    /** The ordinal, which is used to index the counters. */
    final int index;

    Outcome(int index) {
      this.index = index;
    }

    static Outcome of(@Nullable Throwable failure) {
      return switch (failure) {
        case null -> SUCCESS;
        case NotEnoughReplicasException _ -> NOT_ENOUGH_REPLICAS;
        case UnknownOutcomeException _ -> UNKNOWN_OUTCOME;
        case OverloadedException _ -> OVERLOADED;
        case ClockSkewException _ -> CLOCK_SKEW;
        default -> OTHER;
      };
    }
  }

  private static final int OUTCOME_COUNT = Outcome.values().length;

  private final List<ObjLongConsumer<OperationKind>> timers = new CopyOnWriteArrayList<>();
  private final AtomicLongArray counts =
      new AtomicLongArray(OUTCOME_COUNT * OperationKind.values().length);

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

  void add(OperationKind kind, @Nullable Throwable failure) {
    int index = kind.index * OUTCOME_COUNT + Outcome.of(failure).index;
    counts.setRelease(index, counts.getPlain(index) + 1);
  }

  /** Adds a listener for the nanoseconds of each call. */
  public void addTimer(ObjLongConsumer<OperationKind> timer) {
    timers.add(timer);
  }

  public boolean hasTimers() {
    return !timers.isEmpty();
  }

  /** Passes the duration of a call to the timers. May be called by any thread. */
  public void time(OperationKind kind, long nanos) {
    for (int i = 0; i < timers.size(); i++) {
      timers.get(i).accept(kind, Math.max(nanos, 0));
    }
  }

  public long count(OperationKind kind, Outcome outcome) {
    long ended = counts.get(kind.index * OUTCOME_COUNT + outcome.index);
    return outcome == Outcome.OVERLOADED ? ended + rejected.get(kind.index) : ended;
  }
}
