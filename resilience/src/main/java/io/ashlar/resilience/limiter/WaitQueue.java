package io.ashlar.resilience.limiter;

import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The callers that wait for permits of one limit, in arrival order.
 *
 * <p>Waiting callers hold no permits. The first one takes them as soon as they are free, and while
 * any caller waits, no other caller can take permits. So a request for many permits does not starve
 * alongside requests for single ones, and a caller that leaves has nothing to give back: permits
 * are counted in one place only. Joining and leaving take logarithmic time.
 *
 * <p>Guarded by the lock of its limiter, except for {@link #isEmpty}.
 */
final class WaitQueue {
  private final TreeMap<Long, Waiter> waiters = new TreeMap<>();
  private long permits;
  private volatile boolean empty = true;

  boolean isEmpty() {
    return empty;
  }

  /** Returns the permits that all waiting callers want. */
  long permits() {
    return permits;
  }

  @Nullable Waiter first() {
    return waiters.isEmpty() ? null : waiters.firstEntry().getValue();
  }

  boolean contains(Waiter waiter) {
    return waiters.containsKey(waiter.number);
  }

  /** Adds a caller. Returns whether it was not there. */
  boolean add(Waiter waiter) {
    boolean isNew = waiters.putIfAbsent(waiter.number, waiter) == null;
    if (isNew) {
      permits += waiter.permits;
      empty = false;
    }
    return isNew;
  }

  /** Removes a caller if it is there. */
  void remove(Waiter waiter) {
    if (waiters.remove(waiter.number) != null) {
      permits -= waiter.permits;
      empty = waiters.isEmpty();
    }
  }
}
