package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;

/**
 * The permits taken from one {@link Limit}. Plain fields, guarded by the lock of the {@link
 * CompositeLimiter}, which also ensures that time does not go back.
 */
abstract sealed class PermitCounter
    permits BucketCounter, FixedWindowCounter, SlidingLogCounter, SlidingWindowCounter {
  /** Returns a new counter that counts permits for a limit. */
  static PermitCounter of(Limit limit, long nowNanos) {
    return switch (limit.kind()) {
      case TOKEN_BUCKET, LEAKY_BUCKET -> new BucketCounter(BucketParameters.of(limit), nowNanos);
      case FIXED_WINDOW -> new FixedWindowCounter(limit.rate(), nowNanos);
      case SLIDING_LOG -> new SlidingLogCounter(limit.rate());
      case SLIDING_WINDOW -> new SlidingWindowCounter(limit.rate(), limit.slices(), nowNanos);
    };
  }

  /**
   * Returns how long it takes until permits are free for a caller behind others.
   *
   * @param ahead the permits that others get first
   * @param lateNanos for how long the permits should have been free, because the caller woke up
   *     late; 0 for callers that have not waited
   * @return 0, nanoseconds (a lower bound if others are ahead), or {@link Waits#NEVER}
   */
  abstract long waitFor(long ahead, long permits, long lateNanos, long nowNanos);

  /** Acquires permits that {@link #waitFor} has just found free at the same time. */
  abstract void charge(long permits, long lateNanos, long nowNanos);

  /** Returns permits, at most as many as are taken. */
  abstract void refund(long permits, long nowNanos);

  /** Returns the number of taken permits, rounded up: as many as a refund could return. */
  abstract long used(long nowNanos);

  /** Changes the number of permits, but none of the counts. */
  abstract void setLimit(long permits);

  /** Returns whether the queue of a leaky bucket has no space behind so many permits. */
  boolean isFull(long ahead, long nowNanos) {
    return false;
  }

  /** Returns the sum of a wait and a number of periods, at most {@link Waits#UNLIMITED}. */
  static long after(long waitNanos, long periods, long periodNanos) {
    return periods > (Waits.UNLIMITED - waitNanos) / periodNanos
        ? Waits.UNLIMITED
        : waitNanos + periods * periodNanos;
  }

  /**
   * Returns the counter that replaces this one when its limit changes.
   *
   * @param fresh a new counter of the new limit
   * @return this counter if it can count for the new limit, otherwise the new one with as many
   *     permits taken
   */
  final PermitCounter succeededBy(PermitCounter fresh, Limit before, Limit after, long nowNanos) {
    if (after.countsLike(before)) {
      setLimit(after.rate().permits());
      return this;
    }
    if (this instanceof BucketCounter old && fresh instanceof BucketCounter next) {
      next.inheritDebt(old, nowNanos);
      return next;
    }
    long used = Math.min(used(nowNanos), after.most());
    if (used > 0) {
      fresh.charge(used, 0, nowNanos);
    }
    return fresh;
  }
}
