package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One token bucket or leaky bucket. While no caller waits, taking a permit is one compare-and-set,
 * and a rejection writes nothing.
 */
final class SingleLimiter extends WaitingLimiter {
  private final ReentrantLock lock = new ReentrantLock();

  /** Guarded by the lock. */
  private final WaitQueue line = new WaitQueue();

  /** Replaced under the lock. */
  private volatile Bucket bucket;

  /** The latest time at which the queue was served. Guarded by the lock. */
  private long servedNanos;

  SingleLimiter(String name, Limit limit, PermitWaitStrategy waiting, @Nullable Duration maxWait) {
    super(name, waiting, maxWait);
    this.servedNanos = waiting.ticker().getAsLong();
    this.bucket = new Bucket(BucketParameters.of(limit), 0, servedNanos);
  }

  @Override
  public long request(long permits, long nowNanos) {
    checkPermits(permits);
    // An estimate of 0 means that the queue has just emptied. The permits are not taken yet.
    long wait = line.isEmpty() ? 0 : estimate(permits, nowNanos);
    return wait == 0 ? takeFrom(permits, nowNanos, nowNanos) : wait;
  }

  private long takeFrom(long permits, long sinceNanos, long nowNanos) {
    for (Bucket current = bucket; ; current = successor()) {
      BucketParameters terms = current.terms();
      if (permits > terms.most()) {
        return NEVER;
      }
      long cost = terms.cost(permits);
      long wait = current.request(cost, terms.allowance(cost), sinceNanos, nowNanos);
      if (wait == 0 || !current.isClosed()) {
        return wait;
      }
    }
  }

  /** Waits until the thread that has closed a bucket has published the next one. */
  private Bucket successor() {
    lock.lock();
    try {
      return bucket;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long estimate(long permits, long nowNanos) {
    checkPermits(permits);
    lock.lock();
    try {
      long wait = waitBehind(line.permits(), permits, nowNanos);
      return wait == 0 && !line.isEmpty() ? PermitWaitStrategy.BEHIND : wait;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long availablePermits() {
    lock.lock();
    try {
      BucketParameters terms = bucket.terms();
      long most = Math.max(terms.tolerance(), terms.spacing().units());
      return line.isEmpty() ? Math.max(most - bucket.debt(now()), 0) / terms.spacing().units() : 0;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the wait of a caller behind others. Under the lock. */
  private long waitBehind(long ahead, long permits, long nowNanos) {
    BucketParameters terms = bucket.terms();
    if (permits > terms.most()) {
      return NEVER;
    }
    long cost = terms.cost(permits);
    long others = Math.min(ahead, EmissionInterval.MAX_UNITS / terms.spacing().units());
    return bucket.estimate(terms.cost(others) + cost, terms.allowance(cost), latest(nowNanos));
  }

  /**
   * A caller reads the clock before it gets the lock. The permits that others took in between must
   * not count as a queue ahead of it.
   */
  private long latest(long nowNanos) {
    return nowNanos - servedNanos < 0 ? servedNanos : nowNanos;
  }

  @Override
  public long take(Waiter waiter, long nowNanos) {
    List<Waiter> woken;
    long wait;
    lock.lock();
    try {
      boolean isNew = !waiter.granted && line.add(waiter);
      if (isNew) {
        waiter.sinceNanos = nowNanos;
      }
      waiter.wakeNanos = nowNanos;
      woken = serve(nowNanos);
      woken.remove(waiter);
      wait = waiter.granted ? 0 : waitInLine(waiter, isNew, nowNanos);
      waiter.granted = false;
    } finally {
      lock.unlock();
    }
    woken.forEach(Waiter::wake);
    return wait;
  }

  /**
   * Takes the permits that have become free for the first callers in the queue, whichever caller
   * notices it. So a thread that wakes up late delays no other. Under the lock.
   *
   * @return the callers to wake: those that have got permits, and the next one if it would sleep
   *     for too long
   */
  private List<Waiter> serve(long nowNanos) {
    servedNanos = latest(nowNanos);
    List<Waiter> woken = new ArrayList<>(0);
    for (Waiter first = line.first(); first != null; first = line.first()) {
      long wait = takeFrom(first.permits, first.sinceNanos, nowNanos);
      if (wait == 0) {
        line.remove(first);
        first.granted = true;
        woken.add(first);
      } else {
        if (wait == NEVER || nowNanos + wait - first.wakeNanos < 0) {
          woken.add(first);
        }
        break;
      }
    }
    return woken;
  }

  /** Returns the wait of a caller in the queue and decides how long it sleeps. Under the lock. */
  @SuppressWarnings("ReferenceEquality") // this very caller
  private long waitInLine(Waiter waiter, boolean isNew, long nowNanos) {
    Waiter first = line.first();
    boolean isBehind = first != null && first != waiter;
    // The permits between the first caller and one that tries again are not counted.
    long known = first != null && isBehind ? first.permits : 0;
    long ahead = isNew ? line.permits() - waiter.permits : known;
    long wait = waitBehind(ahead, waiter.permits, nowNanos);
    if (isNew && wait > longestWaitNanos()) {
      waiter.sleepNanos = PermitWaitStrategy.LINE_FULL;
      return wait;
    }
    waiter.sleepNanos =
        isBehind && !isNew
            ? PermitWaitStrategy.UNTIL_WOKEN
            : Math.max(wait, PermitWaitStrategy.BEHIND);
    waiter.wakeNanos = nowNanos + Math.min(waiter.sleepNanos, Waits.UNLIMITED);
    return Math.max(wait, PermitWaitStrategy.BEHIND);
  }

  @Override
  public void leave(Waiter waiter) {
    boolean wasGranted;
    lock.lock();
    try {
      wasGranted = waiter.granted;
      waiter.granted = false;
      line.remove(waiter);
    } finally {
      lock.unlock();
    }
    if (wasGranted) {
      refund(waiter.permits);
    } else {
      serve();
    }
  }

  private void serve() {
    if (line.isEmpty()) {
      return;
    }
    long nowNanos = now();
    List<Waiter> woken;
    lock.lock();
    try {
      woken = serve(nowNanos);
    } finally {
      lock.unlock();
    }
    woken.forEach(Waiter::wake);
  }

  @Override
  long longestWaitNanos() {
    return bucket.terms().longestWaitNanos();
  }

  @Override
  public void refund(long permits) {
    checkPermits(permits);
    long nowNanos = now();
    while (!bucket.refund(permits, nowNanos)) {
      successor();
    }
    serve();
  }

  @Override
  public void setLimits(Limit... limits) {
    List<Limit> fresh = List.of(limits);
    if (fresh.size() != 1 || !fresh.get(0).isBucket()) {
      throw new IllegalArgumentException(
          "limits=" + fresh + ", limiter " + name + " keeps one token bucket or leaky bucket");
    }
    BucketParameters terms = BucketParameters.of(fresh.get(0));
    lock.lock();
    try {
      bucket = bucket.followedBy(terms, now());
    } finally {
      lock.unlock();
    }
    serve();
  }

  @Override
  public String toString() {
    return "RateLimiter[name=" + name + ", limits=[" + bucket.terms().limit() + "]]";
  }
}
