package io.ashlar.resilience.bulkhead;

import org.jspecify.annotations.Nullable;

/**
 * The waiting requests of one {@link Criticality}, in the order of arrival. Following CoDel
 * (controlled delay), a request may normally wait for the <em>interval</em>. Once the queue is
 * <em>standing</em>, which means that it has not been empty for a whole interval, a request may
 * wait only for the <em>target</em> delay.
 *
 * <p>The queue remembers when it was last empty; that is all the state that the server variant of
 * CoDel needs (Maurer 2015; RFC 8289, section 3.1 uses the shortest wait of an interval instead,
 * which made no relevant difference in the simulations here). Not thread-safe.
 */
final class CoDelQueue {
  private final long targetNanos;
  private final long intervalNanos;

  /** Whether this is a load shedder's critical lane, whose requests are never overdue. */
  private final boolean isCritical;

  private @Nullable Waiter oldest;
  private @Nullable Waiter newest;
  private int size;

  /** When the queue was last empty. Valid only while requests are waiting. */
  private long lastEmptyNanos;

  CoDelQueue(long targetNanos, long intervalNanos, boolean isCritical) {
    this.targetNanos = targetNanos;
    this.intervalNanos = intervalNanos;
    this.isCritical = isCritical;
  }

  int size() {
    return size;
  }

  @Nullable Waiter oldest() {
    return oldest;
  }

  void add(Waiter waiter, long nowNanos) {
    if (size == 0) {
      lastEmptyNanos = nowNanos;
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

  /** Returns whether the queue has been continuously non-empty for longer than the interval. */
  boolean isStanding(long nowNanos) {
    return size > 0 && nowNanos - lastEmptyNanos > intervalNanos;
  }

  /**
   * Returns the oldest request if it has waited too long and is not the only one. A single request
   * delays no other, and without it the next permit would stay unused.
   */
  @Nullable Waiter overdue(long nowNanos) {
    Waiter first = oldest;
    if (first == null || size == 1 || isCritical) {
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
   * Returns whether the newest request is served first (adaptive LIFO). The critical lane switches
   * to LIFO only when its oldest request has used half of its allowed wait. Random bursts cause
   * short queues even when the load is below capacity, and FIFO then loses the fewest requests.
   */
  boolean isNewestFirst(long nowNanos) {
    Waiter first = oldest;
    return isCritical
        ? first != null && first.hasUsedHalfOfItsWait(nowNanos)
        : isStanding(nowNanos);
  }
}
