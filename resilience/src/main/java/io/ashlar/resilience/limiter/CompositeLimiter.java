package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A rate limiter for windows and for several limits. A single bucket needs no lock, and is a {@link
 * SingleLimiter}.
 *
 * <p>All limits are checked before permits are taken from any of them, so a rejection leaves no
 * trace. Any caller that notices free permits serves the whole queue, so no caller waits until the
 * one before it has woken up.
 *
 * <p>Thread-safe. The lock is held only for arithmetic.
 */
final class CompositeLimiter extends WaitingLimiter {
  private final ReentrantLock lock = new ReentrantLock();

  /** Guarded by the lock. */
  private final WaitQueue line = new WaitQueue();

  /** The latest time seen, so that time never goes back for a counter. Guarded by the lock. */
  private long latest;

  /** Guarded by the lock, read also without it. */
  private volatile List<Limit> limits;

  /** The permits taken from each limit. Guarded by the lock. */
  private PermitCounter[] counters;

  CompositeLimiter(
      String name, List<Limit> limits, PermitWaitStrategy waiting, @Nullable Duration maxWait) {
    super(name, waiting, maxWait);
    this.latest = now();
    this.limits = List.copyOf(limits);
    this.counters =
        this.limits.stream().map(l -> PermitCounter.of(l, latest)).toArray(PermitCounter[]::new);
  }

  @Override
  public long request(long permits, long nowNanos) {
    checkPermits(permits);
    lock.lock();
    try {
      long wait = wait(permits, nowNanos);
      if (wait == 0) {
        charge(permits, 0);
      }
      return wait;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long estimate(long permits, long nowNanos) {
    checkPermits(permits);
    lock.lock();
    try {
      return wait(permits, nowNanos);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long availablePermits() {
    long nowNanos = now();
    lock.lock();
    try {
      advance(nowNanos);
      long least = Long.MAX_VALUE;
      for (int i = 0; i < counters.length; i++) {
        least = Math.min(least, limits.get(i).most() - counters[i].used(latest));
      }
      return line.isEmpty() ? Math.max(least, 0) : 0;
    } finally {
      lock.unlock();
    }
  }

  private void advance(long nowNanos) {
    if (nowNanos - latest > 0) {
      latest = nowNanos;
    }
  }

  /** Returns the wait of a caller behind all that wait already. Under the lock. */
  private long wait(long permits, long nowNanos) {
    advance(nowNanos);
    long wait = waitFor(line.permits(), permits, 0);
    return sinceCall(line.isEmpty() ? wait : Math.max(wait, PermitWaitStrategy.BEHIND), nowNanos);
  }

  /** The waits are counted from the latest time seen, which may be later than the caller's. */
  private long sinceCall(long wait, long nowNanos) {
    return wait == 0 || wait == NEVER ? wait : wait + (latest - nowNanos);
  }

  /** Returns the longest wait of all limits, see {@link PermitCounter#waitFor}. */
  private long waitFor(long ahead, long permits, long lateNanos) {
    long longest = 0;
    for (PermitCounter counter : counters) {
      longest = Math.max(longest, counter.waitFor(ahead, permits, lateNanos, latest));
    }
    return longest;
  }

  private void charge(long permits, long lateNanos) {

    for (PermitCounter counter : counters) {
      counter.charge(permits, lateNanos, latest);
    }
  }

  @Override
  public long take(Waiter waiter, long nowNanos) {
    List<Waiter> woken = new ArrayList<>(0);
    long wait;
    lock.lock();
    try {
      advance(nowNanos);
      boolean isNew = !waiter.granted && !line.contains(waiter);
      boolean isFull = isNew && isFull();
      if (isNew) {
        waiter.dueNanos = latest;
        line.add(waiter);
      }
      waiter.wakeNanos = latest;
      serve(woken);
      woken.remove(waiter);
      wait = waiter.granted ? 0 : plan(waiter, isNew, nowNanos);
      if (isFull) {
        waiter.sleepNanos = PermitWaitStrategy.LINE_FULL;
      }
      waiter.granted = false;
    } finally {
      lock.unlock();
    }
    woken.forEach(Waiter::wake);
    return wait;
  }

  /**
   * Grants free permits to the callers in the queue, and collects the callers that must wake up.
   */
  private void serve(List<Waiter> woken) {
    for (Waiter first = line.first(); first != null; first = line.first()) {
      if (waitFor(0, first.permits, late(first)) > 0) {
        wakeIfLate(first, woken);
        return;
      }
      line.remove(first);
      charge(first.permits, late(first));
      first.granted = true;
      woken.add(first);
    }
  }

  /** Returns for how long the permits of a caller should have been free. */
  private long late(Waiter waiter) {
    return Math.max(latest - waiter.dueNanos, 0);
  }

  /** Wakes the first caller of this queue if it sleeps for too long. */
  private void wakeIfLate(Waiter first, List<Waiter> woken) {
    long wait = waitFor(0, first.permits, 0);
    boolean isDue = wait == NEVER || latest + wait - first.wakeNanos < 0;
    if (isDue && first.wakeNanos != latest) {
      first.wakeNanos = latest;
      woken.add(first);
    }
  }

  /** Returns the wait of a caller in the queue, at least, and decides how long it sleeps. */
  @SuppressWarnings("ReferenceEquality") // this very caller
  private long plan(Waiter waiter, boolean isNew, long nowNanos) {

    // Of a caller that tries again, it is not known how many others are before it.
    long ahead = isNew ? line.permits() - waiter.permits : 0;
    long longest = Math.max(PermitWaitStrategy.BEHIND, waitFor(ahead, waiter.permits, 0));
    long wait = sinceCall(longest, nowNanos);
    boolean isNext = line.first() == waiter;
    waiter.sleepNanos = isNew || isNext ? wait : PermitWaitStrategy.UNTIL_WOKEN;
    waiter.wakeNanos = nowNanos + Math.min(waiter.sleepNanos, Waits.UNLIMITED);
    // A caller that has woken up early keeps the time of its turn.
    if (isNew || isNext || waiter.dueNanos - latest <= 0) {
      waiter.dueNanos = waiter.wakeNanos;
    }
    return wait;
  }

  @Override
  long longestWaitNanos() {
    lock.lock();
    try {
      return isFull() ? 0 : Waits.UNLIMITED;
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether the queue of a leaky bucket has no space for another caller. */
  private boolean isFull() {
    for (PermitCounter counter : counters) {
      if (counter.isFull(line.permits(), latest)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void leave(Waiter waiter) {
    List<Waiter> woken = new ArrayList<>(0);
    boolean wasGranted;
    lock.lock();
    try {
      wasGranted = waiter.granted;
      waiter.granted = false;
      if (line.contains(waiter)) {
        line.remove(waiter);
        serve(woken);
      }
    } finally {
      lock.unlock();
    }
    woken.forEach(Waiter::wake);
    if (wasGranted) {
      refund(waiter.permits);
    }
  }

  @Override
  public void refund(long permits) {
    checkPermits(permits);
    change(() -> {
      for (PermitCounter counter : counters) {
        counter.refund(permits, latest);
      }
    });
  }

  /** Makes a change under the lock, and serves the callers that it helps. */
  private void change(Runnable change) {
    long nowNanos = now();
    List<Waiter> woken = new ArrayList<>(0);
    lock.lock();
    try {
      advance(nowNanos);
      change.run();
      serve(woken);
    } finally {
      lock.unlock();
    }
    woken.forEach(Waiter::wake);
  }

  /**
   * Changes the limits of this limiter. A limit that replaces one of the same kind and period keeps
   * its counts. Any other starts with as many taken permits as the limit that it replaces.
   */
  @Override
  public void setLimits(Limit... limits) {
    List<Limit> fresh = List.of(limits);
    if (fresh.isEmpty()) {
      throw new IllegalArgumentException("setLimits needs at least one limit");
    }
    change(() -> {
      PermitCounter[] next = new PermitCounter[fresh.size()];
      for (int i = 0; i < next.length; i++) {
        next[i] = PermitCounter.of(fresh.get(i), latest);
      }
      for (int i = 0; i < Math.min(next.length, counters.length); i++) {
        next[i] = counters[i].succeededBy(next[i], this.limits.get(i), fresh.get(i), latest);
      }
      this.limits = fresh;
      counters = next;
    });
  }

  @Override
  public String toString() {

    return "RateLimiter[name=" + name + ", limits=" + limits + "]";
  }
}
