package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;

/**
 * The part that one caller has of a {@link FairLimiter}. Plain fields, guarded by the lock of its
 * tree.
 */
final class Share {
  final DeficitRoundRobin round;
  final long weight;
  final long burst;

  /** Permits that were handed out to this share and have not been taken. */
  long credit;

  /** Permits that this share gets before it is the turn of the next one. */
  long turn;

  /** Whether it is in the round: whether its credit is below its burst. */
  boolean active;

  private boolean removed;

  Share(DeficitRoundRobin round, long weight, long burst) {
    this.round = round;
    this.weight = weight;
    this.burst = burst;
    this.turn = weight;
  }

  boolean removed() {
    return removed;
  }

  void markRemoved() {
    removed = true;
  }

  long freeCapacity() {
    return burst - credit;
  }

  /**
   * Returns how long it takes until permits are there if no other share becomes active.
   *
   * @param ahead the permits that other callers of this share get first
   * @return 0, nanoseconds (a lower bound if others are ahead), or {@link Waits#NEVER}
   */
  long waitFor(long ahead, long permits, long nowNanos) {
    if (permits > burst || removed) {
      return Waits.NEVER;
    }
    round.flow(nowNanos);
    long needed = Math.min(ahead, burst - permits) + permits;
    return needed <= credit ? 0 : round.waitFor(this, needed - credit);
  }

  long available(long nowNanos) {
    if (removed) {
      return 0;
    }
    round.flow(nowNanos);
    return credit;
  }

  /** Acquires permits that {@link #waitFor} has just found free. */
  void charge(long permits) {
    round.take(this, permits);
  }

  void refund(long permits, long nowNanos) {
    if (!removed) {
      round.flow(nowNanos);
      round.giveBack(this, permits);
    }
  }
}
