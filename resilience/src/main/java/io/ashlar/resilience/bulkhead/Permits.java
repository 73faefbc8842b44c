package io.ashlar.resilience.bulkhead;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.Lock;

/**
 * The permits of a concurrency limit with a queue. The guard that owns them owns the queue, and
 * decides which waiting caller is next.
 *
 * <p>One long holds the numbers of running calls and of waiting callers. While no caller waits,
 * acquiring and releasing are one compare-and-set each. The number of waiting callers changes only
 * under the lock of the queue. While it is positive, {@link #tryAcquire} fails and {@link #release}
 * hands the permit to the queue, so new callers cannot overtake.
 *
 * <p>Thread-safe.
 */
final class Permits {
  private static final VarHandle STATE;
  private static final int WAITING_SHIFT = 32;

  static {
    try {
      STATE = MethodHandles.lookup().findVarHandle(Permits.class, "state", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final String owner;
  private final Lock lock;
  private final Runnable admitWaiting;

  /** Written under the lock. */
  private volatile int limit;

  /** Running calls in the lower half, waiting callers in the upper half. */
  private volatile long state;

  /**
   * Creates free permits.
   *
   * @param owner the guard, for messages
   * @param lock the lock of the queue
   * @param admitWaiting gives free permits to waiting callers; called without the lock
   */
  Permits(String owner, int limit, Lock lock, Runnable admitWaiting) {
    this.owner = owner;
    this.limit = limit;
    this.lock = lock;
    this.admitWaiting = admitWaiting;
  }

  /** Returns a number of permits if it is at least 1. */
  static int checkLimit(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit=" + limit + ", must be >= 1");
    }
    return limit;
  }

  /** Returns the number of permits. */
  int limit() {
    return limit;
  }

  /** Changes the number of permits, and admits waiting callers if it has risen. */
  void setLimit(int limit) {
    lock.lock();
    try {
      this.limit = checkLimit(limit);
    } finally {
      lock.unlock();
    }
    admitWaiting.run();
  }

  /** Returns the number of running calls. */
  int inFlight() {
    return (int) state;
  }

  /** Returns the number of waiting callers. */
  int waiting() {
    return (int) (state >>> WAITING_SHIFT);
  }

  /** Returns whether a waiting caller could be admitted. */
  boolean hasFree() {
    return inFlight() < limit;
  }

  /**
   * Adds to the numbers of running calls and of waiting callers in one atomic step. Called with the
   * lock held.
   */
  void add(int admitted, int waiting) {
    STATE.getAndAdd(this, ((long) waiting << WAITING_SHIFT) + admitted);
  }

  /** Acquires a permit if one is free and no caller waits. */
  boolean tryAcquire() {
    while (true) {
      long current = state;
      // A waiting caller sets bits in the upper half, which makes the state exceed any limit.
      if (current >= limit) {
        return false;
      }
      if (STATE.compareAndSet(this, current, current + 1)) {
        return true;
      }
    }
  }

  /** Releases a permit. If a caller waits, it gets the permit. */
  void release() {
    while (true) {
      long current = state;
      if ((int) current == 0) {
        checkInFlight();
      } else if (STATE.compareAndSet(this, current, current - 1)) {
        if (current >>> WAITING_SHIFT != 0) {
          admitWaiting.run();
        }
        return;
      }
    }
  }

  /**
   * Throws if no permit is in use. The count is read under the lock, because a waiting caller may
   * see that it was admitted, and release its permit, before that permit has been counted.
   */
  private void checkInFlight() {
    lock.lock();
    try {
      if (inFlight() == 0) {
        throw new IllegalStateException(owner + ": released more than acquired");
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public String toString() {
    long current = state;
    long waiting = current >>> WAITING_SHIFT;
    return "limit=" + limit + ", inFlight=" + (int) current + ", waiting=" + waiting;
  }
}
