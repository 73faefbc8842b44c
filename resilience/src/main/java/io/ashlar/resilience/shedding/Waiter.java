package io.ashlar.resilience.shedding;

import org.jspecify.annotations.Nullable;

/**
 * A request in the queue. Its place in the lists is guarded by the shedder's lock; its outcome is
 * written under the lock, once, and read by any thread.
 */
abstract class Waiter {
  final Criticality criticality;

  /** When it arrived. */
  final long sinceNanos;

  /** When it has waited as long as its caller allows. */
  final long deadlineNanos;

  /**
   * Neighbors in its {@link CoDelQueue}; once settled, {@code newer} is the next one to be
   * notified.
   */
  @Nullable Waiter older;

  @Nullable Waiter newer;

  private volatile State state = State.WAITING;

  /** Why it was rejected. Written before the outcome. */
  private @Nullable ShedReason reason;

  /** The state of the request. */
  enum State {
    WAITING,
    ADMITTED,
    SHED,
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

  final @Nullable ShedReason reason() {
    return reason;
  }

  final void settle(State settled) {
    state = settled;
  }

  final void shed(ShedReason why) {
    reason = why;
    state = State.SHED;
  }

  final long waited(long nowNanos) {
    return nowNanos - sinceNanos;
  }

  final boolean isLate(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  /** Returns whether more than half of its time is used. */
  final boolean hasUsedHalfOfItsWait(long nowNanos) {
    return nowNanos - sinceNanos > deadlineNanos - nowNanos;
  }

  /** Returns whether {@link #settled} runs user code, which may take long and return permits. */
  boolean runsOthers() {
    return true;
  }

  /** Notifies the caller of the outcome. Called once, without the lock. */
  abstract void settled();
}
