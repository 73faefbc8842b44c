package io.ashlar.resilience.bulkhead;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A request in the queue. Its place in the lists is guarded by the bulkhead's lock; its outcome is
 * written under the lock, once, and read by any thread.
 */
abstract class Waiter {
  final Criticality criticality;

  /** When it arrived. */
  final long sinceNanos;

  /** When it has waited as long as its caller allows. */
  final long deadlineNanos;

  /** Neighbors in its {@link CoDelQueue}. */
  @Nullable Waiter older;

  @Nullable Waiter newer;

  private volatile State state = State.WAITING;

  /** The state of the request. */
  enum State {
    WAITING,
    ADMITTED,
    REJECTED,
    LEFT
  }

  Waiter(Criticality criticality, long sinceNanos, long maxWaitNanos) {
    this.criticality = criticality;
    this.sinceNanos = sinceNanos;
    this.deadlineNanos = sinceNanos + maxWaitNanos;
  }

  final State state() {
    return state;
  }

  final void settle(State settled) {
    state = settled;
  }

  final long waited(long nowNanos) {
    return nowNanos - sinceNanos;
  }

  final boolean isLate(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  /** Returns whether the request has waited for more than half of the time that it may wait. */
  final boolean hasUsedHalfOfItsWait(long nowNanos) {
    return nowNanos - sinceNanos > deadlineNanos - nowNanos;
  }

  /**
   * Notifies the caller of the outcome. Called once, without the lock. User code runs in the given
   * executor.
   */
  abstract void settled(Executor runner);
}
