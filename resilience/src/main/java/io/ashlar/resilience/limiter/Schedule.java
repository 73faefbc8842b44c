package io.ashlar.resilience.limiter;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/** The permits that a rate limiter has granted or reserved. Implementations are thread-safe. */
sealed interface Schedule {
  /**
   * Reserves permits for the earliest moment at which they are free, unless the wait would be too
   * long.
   *
   * @return the wait in nanoseconds, 0 or more, if the permits were reserved; otherwise the wait
   *     that would have been necessary, negated
   */
  long reserve(long permits, long maxWaitNanos);

  long availablePermits();

  Limit limit();

  /** Changes the limit to another one of the same family: bucket or log. */
  void setLimit(Limit limit);

  /**
   * A token bucket or a leaky bucket. A grant is one compare-and-set, and a rejection writes
   * nothing.
   *
   * <p>A thread that loses the race pauses before it tries again. Otherwise two busy threads would
   * keep taking the state's cache line from each other, which costs more than a grant. During the
   * pause, the winner makes many grants in a row.
   */
  final class OfBucket implements Schedule {
    // Pauses are counted in calls of Thread.onSpinWait, of about 20 ns each.
    private static final int FIRST_PAUSE = 128;
    private static final int MAX_PAUSE = 1024;
    private final LongSupplier ticker;
    private final AtomicReference<Bucket> state;

    OfBucket(Limit limit, LongSupplier ticker) {
      this.ticker = ticker;
      this.state =
          new AtomicReference<>(
              new Bucket(BucketParameters.of(limit), ticker.getAsLong(), /* debt= */ 0));
    }

    private Bucket bucket() {
      return Objects.requireNonNull(state.get());
    }

    @Override
    public long reserve(long permits, long maxWaitNanos) {
      for (int pause = FIRST_PAUSE; ; pause = Math.min(2 * pause, MAX_PAUSE)) {
        Bucket bucket = bucket();
        long now = ticker.getAsLong();
        long wait = bucket.waitFor(permits, now);
        if (wait > 0 && (wait > maxWaitNanos || wait > bucket.parameters().longestWaitNanos())) {
          return -wait;
        }
        if (state.compareAndSet(bucket, bucket.charge(permits, now))) {
          return wait;
        }
        spin(pause);
      }
    }

    private static void spin(int pause) {
      for (int i = 0; i < pause; i++) {
        Thread.onSpinWait();
      }
    }

    @Override
    public long availablePermits() {
      return bucket().availablePermits(ticker.getAsLong());
    }

    @Override
    public Limit limit() {
      return bucket().parameters().limit();
    }

    @Override
    public void setLimit(Limit limit) {
      BucketParameters parameters = BucketParameters.of(limit);
      state.updateAndGet(bucket -> bucket.withParameters(parameters, ticker.getAsLong()));
    }
  }

  /** A sliding log: the grants of the last period, each of which counts for one period. */
  final class OfLog implements Schedule {
    private record Grant(long nanos, long permits) {}

    private final LongSupplier ticker;
    private final ReentrantLock lock = new ReentrantLock();

    /** In the order of their times, which may lie in the future. */
    @GuardedBy("lock")
    private final Deque<Grant> grants = new ArrayDeque<>();

    @GuardedBy("lock")
    private long used;

    private volatile Limit limit;

    OfLog(Limit limit, LongSupplier ticker) {
      this.limit = limit;
      this.ticker = ticker;
    }

    @Override
    public long reserve(long permits, long maxWaitNanos) {
      lock.lock();
      try {
        long now = ticker.getAsLong();
        long wait = waitFor(permits, now);
        if (wait > maxWaitNanos) {
          return -wait;
        }
        forgetGrantsBefore(now + wait);
        grants.add(new Grant(now + wait, permits));
        used += permits;
        return wait;
      } finally {
        lock.unlock();
      }
    }

    @GuardedBy("lock")
    private long waitFor(long permits, long nowNanos) {
      Rate rate = limit.rate();
      if (permits > rate.permits()) {
        return RateLimiter.NEVER;
      }
      long wait = grants.isEmpty() ? 0 : Math.max(grants.getLast().nanos - nowNanos, 0);
      Iterator<Grant> oldestFirst = grants.iterator();
      for (long missing = used + permits - rate.permits(); missing > 0; ) {
        Grant grant = oldestFirst.next();
        missing -= grant.permits;
        wait = Math.max(wait, grant.nanos - nowNanos + rate.periodNanos());
      }
      return wait;
    }

    /** Forgets the grants that no longer count at the given time. */
    @GuardedBy("lock")
    private void forgetGrantsBefore(long nanos) {
      while (!grants.isEmpty() && nanos - grants.getFirst().nanos >= limit.rate().periodNanos()) {
        used -= grants.removeFirst().permits;
      }
    }

    @Override
    public long availablePermits() {
      lock.lock();
      try {
        long now = ticker.getAsLong();
        forgetGrantsBefore(now);
        return waitFor(1, now) > 0 ? 0 : limit.rate().permits() - used;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public Limit limit() {
      return limit;
    }

    @Override
    public void setLimit(Limit changed) {
      lock.lock();
      try {
        limit = changed;
      } finally {
        lock.unlock();
      }
    }
  }
}
