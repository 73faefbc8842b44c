package io.ashlar.resilience.bulkhead;

import org.jspecify.annotations.Nullable;

/**
 * The waiting requests of one class, in the order of arrival.
 *
 * <p>The queue remembers when it was last empty; that is all the state that the server variant of
 * CoDel needs (Maurer 2015; RFC 8289, section 3.1 uses the shortest wait of an interval instead,
 * which made no relevant difference in the simulations here). Not thread-safe.
 */
final class CoDelQueue {
  private final long targetNanos;
  private final long intervalNanos;

  /** Critical requests are not rejected for waiting. */
  private final boolean patient;

  private @Nullable Waiter oldest;
  private @Nullable Waiter newest;
  private int size;

  /** When the current queue began; meaningless while there is none. */
  private long emptyNanos;

  CoDelQueue(long targetNanos, long intervalNanos, boolean patient) {
    this.targetNanos = targetNanos;
    this.intervalNanos = intervalNanos;
    this.patient = patient;
  }

  int size() {
    return size;
  }

  @Nullable Waiter oldest() {
    return oldest;
  }

  void add(Waiter waiter, long nowNanos) {
    if (size == 0) {
      emptyNanos = nowNanos;
    }
    Waiter before = newest;
    waiter.older = before;
    waiter.newer = null;
    if (before == null) {
      oldest = waiter;
    } else {
      before.newer = waiter;
    }
    newest = waiter;
    size++;
  }

  void remove(Waiter waiter) {
    Waiter before = waiter.older;
    Waiter after = waiter.newer;
    if (before == null) {
      oldest = after;
    } else {
      before.newer = after;
    }
    if (after == null) {
      newest = before;
    } else {
      after.older = before;
    }
    waiter.older = null;
    waiter.newer = null;
    size--;
  }

  /** Returns whether the queue has not been empty for an interval. */
  boolean isStanding(long nowNanos) {
    return size > 0 && nowNanos - emptyNanos > intervalNanos;
  }

  /**
   * Returns the oldest request if it has waited too long and is not the only one. A single request
   * delays no other, and without it the next permit would stay unused.
   */
  @Nullable Waiter overdue(long nowNanos) {
    Waiter first = oldest;
    if (first == null || size == 1 || patient) {
      return null;
    }
    long allowance = isStanding(nowNanos) ? targetNanos : intervalNanos;
    return first.waited(nowNanos) > allowance ? first : null;
  }

  /** Returns the request that is served next. */
  @Nullable Waiter next(long nowNanos) {
    return isNewestFirst(nowNanos) ? newest : oldest;
  }

  /**
   * Returns the request that is rejected if there is no capacity: the one that would be served
   * last.
   */
  @Nullable Waiter last(long nowNanos) {
    return isNewestFirst(nowNanos) ? oldest : newest;
  }

  /**
   * Adaptive LIFO. A critical request is overtaken only if the queue is so long that not all
   * requests can be in time: chance lets even a class that fits wait for a while, and the order of
   * arrival loses the fewest requests then.
   */
  boolean isNewestFirst(long nowNanos) {
    Waiter first = oldest;
    return patient ? first != null && first.hasUsedHalfOfItsWait(nowNanos) : isStanding(nowNanos);
  }
}
