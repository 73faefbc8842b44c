package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A rate limiter that can have children: the limits of a child and of all its parents are kept
 * together.
 *
 * <pre>{@code
 * HierarchicalLimiter tenant =
 *     RateLimiter.builder().limit(Limit.tokenBucket(Rate.perSecond(100), 20)).buildHierarchical();
 * RateLimiter user = tenant.child("user 7", Limit.tokenBucket(Rate.perSecond(5), 5));
 * }</pre>
 *
 * <p>All limits are checked before permits are taken from any of them, under one lock for the whole
 * tree. So a rejection leaves no trace, and a child that is rejected takes nothing from its
 * siblings. To divide a parent fairly, use a {@link FairLimiter}. For millions of children, see
 * {@code KeyedLimiterBuilder.within}.
 *
 * <p><b>Waiting.</b> A caller stands in line at one limiter at a time: the first one, from the
 * child to its parents, that has no permits for it. So a caller that waits for the limit of its
 * user does not delay callers of other users. Its permits are taken from all limits together when
 * it reaches the end of the last line; until then, each limiter that it has passed only keeps them
 * free. Any caller that notices free permits serves all lines on its way, so no caller waits until
 * the one before it has woken up.
 *
 * <p>A parent does not know its children, so they need not be removed. Thread-safe. The lock is
 * held only for arithmetic.
 */
public final class HierarchicalLimiter extends WaitingLimiter {
  private final Gate gate;
  private final @Nullable HierarchicalLimiter parent;
  private final @Nullable Duration maxWait;

  /** The share that the whole tree has of a fair limiter. */
  private final @Nullable Share share;

  /** The callers that wait for the limits of this level. Guarded by the gate's lock. */
  private final Line line = new Line();

  /** The permits kept free for callers that wait at a parent. Guarded by the gate's lock. */
  private long kept;

  /** Guarded by the gate's lock, read also without it. */
  private volatile List<Limit> limits;

  /** The permits taken from each limit. Guarded by the gate's lock. */
  private Meter[] meters;

  HierarchicalLimiter(
      String name,
      Gate gate,
      @Nullable HierarchicalLimiter parent,
      @Nullable Share share,
      List<Limit> limits,
      @Nullable Duration maxWait) {
    super(name, gate.waiting, maxWait);
    this.gate = gate;
    this.parent = parent;
    this.share = share;
    this.maxWait = maxWait;
    this.limits = List.copyOf(limits);
    this.meters = this.limits.stream().map(l -> Meter.of(l, gate.latest)).toArray(Meter[]::new);
  }

  /**
   * Returns a new limiter below this one, with the same {@link RateLimiterBuilder#maxWait}.
   *
   * @param name any text that is not blank
   * @param limits the limits of the child; without any, the child is another name for this limiter
   * @return a limiter without taken permits
   * @throws IllegalArgumentException if the name is blank or a limit cannot be counted
   */
  public HierarchicalLimiter child(String name, Limit... limits) {
    String checked = RateLimiterBuilder.checkName(name);
    gate.lock.lock();
    try {
      return new HierarchicalLimiter(checked, gate, this, share, List.of(limits), maxWait);
    } finally {
      gate.lock.unlock();
    }
  }

  @Override
  public long request(long permits, long nowNanos) {
    checkPermits(permits);
    gate.lock.lock();
    try {
      long wait = wait(permits, nowNanos);
      if (wait == 0) {
        charge(permits, 0);
      }
      return wait;
    } finally {
      gate.lock.unlock();
    }
  }

  @Override
  public long estimate(long permits, long nowNanos) {
    checkPermits(permits);
    gate.lock.lock();
    try {
      return wait(permits, nowNanos);
    } finally {
      gate.lock.unlock();
    }
  }

  @Override
  public long availablePermits() {
    long nowNanos = now();
    gate.lock.lock();
    try {
      gate.advance(nowNanos);
      long least = share == null ? Long.MAX_VALUE : share.available(gate.latest);
      for (HierarchicalLimiter level = this; level != null; level = level.parent) {
        for (int i = 0; i < level.meters.length; i++) {
          long free = level.limits.get(i).most() - level.meters[i].used(gate.latest);
          least = Math.min(least, Math.max(free, 0));
        }
        least = level.line.isEmpty() ? least : 0;
      }
      return least;
    } finally {
      gate.lock.unlock();
    }
  }

  /** Returns the wait of a caller behind all that wait already. Under the lock. */
  private long wait(long permits, long nowNanos) {
    gate.advance(nowNanos);
    long longest = 0;
    for (HierarchicalLimiter level = this; level != null; level = level.parent) {
      longest = Math.max(longest, level.ownWait(level.ahead(), permits, 0));
      if (!level.line.isEmpty()) {
        longest = Math.max(longest, Waiting.BEHIND);
      }
    }
    return sinceCall(longest, nowNanos);
  }

  /** The waits are counted from the latest time seen, which may be later than the caller's. */
  private long sinceCall(long wait, long nowNanos) {
    return wait == 0 || wait == NEVER ? wait : wait + (gate.latest - nowNanos);
  }

  /** Returns the permits of all callers that this level serves before a new one. */
  private long ahead() {
    return line.permits() + kept;
  }

  /** Returns the wait for the limits of this level alone, see {@link Meter#waitFor}. */
  private long ownWait(long ahead, long permits, long lateNanos) {
    long longest = share == null || parent != null ? 0 : share.waitFor(ahead, permits, gate.latest);
    for (Meter meter : meters) {
      longest = Math.max(longest, meter.waitFor(ahead, permits, lateNanos, gate.latest));
    }
    return longest;
  }

  private void charge(long permits, long lateNanos) {
    if (share != null) {
      share.charge(permits);
    }
    for (HierarchicalLimiter level = this; level != null; level = level.parent) {
      for (Meter meter : level.meters) {
        meter.charge(permits, lateNanos, gate.latest);
      }
    }
  }

  @Override
  public long take(Waiter waiter, long nowNanos) {
    List<Waiter> woken = new ArrayList<>(0);
    long wait;
    gate.lock.lock();
    try {
      gate.advance(nowNanos);
      boolean isNew = !waiter.granted && waiter.level == null;
      boolean isFull = isNew && isFull();
      if (isNew) {
        waiter.dueNanos = gate.latest;
        stand(waiter, this);
      }
      waiter.wakeNanos = gate.latest;
      serve(woken);
      woken.remove(waiter);
      wait = waiter.granted ? 0 : plan(waiter, isNew, nowNanos);
      if (isFull) {
        waiter.sleepNanos = Waiting.LINE_FULL;
      }
      waiter.granted = false;
    } finally {
      gate.lock.unlock();
    }
    woken.forEach(Waiter::wake);
    return wait;
  }

  /** Moves a caller that came here to the line of a level, or out of all lines. */
  private void stand(Waiter waiter, @Nullable HierarchicalLimiter next) {
    HierarchicalLimiter last = (HierarchicalLimiter) waiter.level;
    if (last != null) {
      last.line.remove(waiter);
      keepBelow(last, -waiter.permits);
    }
    if (next != null) {
      next.line.add(waiter);
      keepBelow(next, waiter.permits);
    }
    waiter.level = next;
  }

  private void keepBelow(HierarchicalLimiter queuedAt, long permits) {
    for (HierarchicalLimiter level = this;
        level != null && level != queuedAt;
        level = level.parent) {
      level.kept += permits;
    }
  }

  /**
   * Serves the lines of this level and its parents: callers whose permits are free get them.
   *
   * @param woken gets the callers that must wake up
   */
  private void serve(List<Waiter> woken) {
    serveUpTo(null, woken);
  }

  /** Serves the lines of this level and its parents below one. */
  private void serveUpTo(@Nullable HierarchicalLimiter end, List<Waiter> woken) {
    for (HierarchicalLimiter level = this; level != null && level != end; level = level.parent) {
      level.serveLine(woken);
    }
  }

  private void serveLine(List<Waiter> woken) {
    for (Waiter first = line.first(); first != null; first = line.first()) {
      HierarchicalLimiter origin = (HierarchicalLimiter) first.limiter;
      HierarchicalLimiter limiting = origin.limitingLevel(first);
      if (limiting == this) {
        wakeIfLate(first, woken);
        return;
      }
      origin.stand(first, limiting);
      if (limiting == null) {
        origin.charge(first.permits, late(first));
        first.granted = true;
        woken.add(first);
      }
      origin.serveUpTo(this, woken); // others wait there for the permits that were kept for it
    }
  }

  /** Returns the first level that has no permits for a caller that came here, or null. */
  private @Nullable HierarchicalLimiter limitingLevel(Waiter waiter) {
    boolean isPassed = true;
    for (HierarchicalLimiter level = this; level != null; level = level.parent) {
      isPassed &= level != waiter.level;
      boolean isBehind = !isPassed && level.line.hasEarlier(waiter);
      if (isBehind || level.ownWait(isPassed ? 0 : level.kept, waiter.permits, late(waiter)) > 0) {
        return level;
      }
    }
    return null;
  }

  /** Returns for how long the permits of a caller should have been free. */
  private long late(Waiter waiter) {
    return Math.max(gate.latest - waiter.dueNanos, 0);
  }

  /**
   * Wakes the first caller of this line if it sleeps for too long. While permits are kept for
   * others, it is served when they get theirs.
   */
  private void wakeIfLate(Waiter first, List<Waiter> woken) {
    long wait = ownWait(kept, first.permits, 0);
    boolean isDue = wait == NEVER || (kept == 0 && gate.latest + wait - first.wakeNanos < 0);
    if (isDue && first.wakeNanos != gate.latest) {
      first.wakeNanos = gate.latest;
      woken.add(first);
    }
  }

  /** Returns the wait of a caller in line, at least, and decides how long it sleeps. */
  @SuppressWarnings("ReferenceEquality") // this very caller
  private long plan(Waiter waiter, boolean isNew, long nowNanos) {
    HierarchicalLimiter queuedAt = (HierarchicalLimiter) Objects.requireNonNull(waiter.level);
    long longest = Waiting.BEHIND;
    for (HierarchicalLimiter level = queuedAt; level != null; level = level.parent) {
      long others = level == queuedAt ? waiter.permits : 0;
      // Of a caller that tries again, it is not known how many others are before it.
      long ahead = isNew ? level.ahead() - others : 0;
      longest = Math.max(longest, level.ownWait(ahead, waiter.permits, 0));
    }
    long wait = sinceCall(longest, nowNanos);
    boolean isNext = queuedAt.kept == 0 && queuedAt.line.first() == waiter;
    waiter.sleepNanos = isNew || isNext ? wait : Waiting.UNTIL_WOKEN;
    waiter.wakeNanos = nowNanos + Math.min(waiter.sleepNanos, Waits.UNLIMITED);
    waiter.dueNanos = waiter.wakeNanos;
    return wait;
  }

  @Override
  long longestWaitNanos() {
    gate.lock.lock();
    try {
      return isFull() ? 0 : Waits.UNLIMITED;
    } finally {
      gate.lock.unlock();
    }
  }

  /** Returns whether the line of a leaky bucket has no space for another caller. */
  private boolean isFull() {
    for (HierarchicalLimiter level = this; level != null; level = level.parent) {
      for (Meter meter : level.meters) {
        if (meter.isFull(level.ahead(), gate.latest)) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  public void leave(Waiter waiter) {
    List<Waiter> woken = new ArrayList<>(0);
    boolean wasGranted;
    gate.lock.lock();
    try {
      wasGranted = waiter.granted;
      waiter.granted = false;
      if (waiter.level != null) {
        stand(waiter, null);
        serve(woken);
      }
    } finally {
      gate.lock.unlock();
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
      if (share != null) {
        share.refund(permits, gate.latest);
      }
      for (HierarchicalLimiter level = this; level != null; level = level.parent) {
        for (Meter meter : level.meters) {
          meter.refund(permits, gate.latest);
        }
      }
    });
  }

  /** Makes a change under the lock, and serves the callers that it helps. */
  private void change(Runnable change) {
    long nowNanos = now();
    List<Waiter> woken = new ArrayList<>(0);
    gate.lock.lock();
    try {
      gate.advance(nowNanos);
      change.run();
      serve(woken);
    } finally {
      gate.lock.unlock();
    }
    woken.forEach(Waiter::wake);
  }

  /** Serves the callers of this limiter after a change elsewhere. */
  void serve() {
    change(() -> {});
  }

  /**
   * Changes the limits of this limiter; those of its parents and children stay. A limit that
   * replaces one of the same kind and period keeps its counts. Any other starts with as many taken
   * permits as the limit that it replaces.
   */
  @Override
  public void setLimits(Limit... limits) {
    List<Limit> fresh = List.of(limits);
    change(() -> {
      Meter[] next = new Meter[fresh.size()];
      for (int i = 0; i < next.length; i++) {
        next[i] = Meter.of(fresh.get(i), gate.latest);
      }
      for (int i = 0; i < Math.min(next.length, meters.length); i++) {
        next[i] = meters[i].succeededBy(next[i], this.limits.get(i), fresh.get(i), gate.latest);
      }
      this.limits = fresh;
      meters = next;
    });
  }

  /** Returns the share that this limiter itself has of a {@link FairLimiter}. */
  @Nullable Share ownShare() {
    return parent == null ? share : null;
  }

  @Override
  public String toString() {
    String above = parent == null ? "" : ", parent=" + parent.name;
    return "RateLimiter[name=" + name + ", limits=" + limits + above + "]";
  }
}
