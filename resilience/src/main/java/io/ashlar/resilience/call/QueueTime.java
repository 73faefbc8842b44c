package io.ashlar.resilience.call;

import io.ashlar.resilience.Deadline;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Measures how much of a pipeline's deadline a call spends in its caller's own queues. Waits that
 * overlap count once, and time after the deadline does not count. Thread-safe.
 */
public final class QueueTime {
  private final @Nullable QueueTime outer;
  private final Deadline deadline;

  private final AtomicReference<State> state = new AtomicReference<>(State.NO_WAITS);

  /**
   * The state at the moment when a call last entered or left a queue.
   *
   * @param waiting the number of waiting calls
   * @param leftNanos the time that was left until the deadline
   * @param waitedNanos the time that had been spent waiting
   */
  private record State(int waiting, long leftNanos, long waitedNanos) {
    static final State NO_WAITS = new State(0, 0, 0);

    State next(int change, long nowLeftNanos) {
      long sinceLastChange = waiting > 0 ? leftNanos - nowLeftNanos : 0;
      return new State(waiting + change, nowLeftNanos, waitedNanos + sinceLastChange);
    }
  }

  /** Begins to measure. A wait also counts for the pipelines that enclose the given context. */
  public QueueTime(CallContext context, Deadline deadline) {
    this.outer = context.queueTime();
    this.deadline = deadline;
  }

  @Nullable QueueTime outer() {
    return outer;
  }

  /** Notes that a call enters (1) or leaves (-1) a queue. */
  void addWaiting(int change) {
    state.updateAndGet(before -> before.next(change, leftNanos()));
  }

  /** Returns the time spent so far, including a wait that has not ended. */
  public long nanos() {
    return Objects.requireNonNull(state.get()).next(/* change= */ 0, leftNanos()).waitedNanos();
  }

  private long leftNanos() {
    return Math.max(0, deadline.leftNanos());
  }
}
