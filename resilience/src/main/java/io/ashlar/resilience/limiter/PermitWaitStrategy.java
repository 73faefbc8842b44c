package io.ashlar.resilience.limiter;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.QueuedFuture;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements waiting for permits. Threads are parked, and asynchronous calls wait on a timer.
 *
 * @param ticker returns nanoseconds
 * @param park waits for nanoseconds, or less; tests move the clock instead
 * @param numbers the numbers of callers, in arrival order
 */
record PermitWaitStrategy(LongSupplier ticker, LongConsumer park, AtomicLong numbers) {
  PermitWaitStrategy(LongSupplier ticker, LongConsumer park) {
    this(ticker, park, new AtomicLong());
  }

  /** The shortest wait: that of a caller whose permits are free but belong to an earlier one. */
  static final long BEHIND = 1;

  /** The sleep of a caller that another one wakes. */
  static final long UNTIL_WOKEN = Long.MAX_VALUE;

  /** Instead of a sleep: the caller must leave, because the queue was full when it came. */
  static final long LINE_FULL = 0;

  /** A limiter at which callers wait. */
  interface Limiter {
    /**
     * Takes the permits of a caller if it is its turn and they are free. Otherwise the caller joins
     * a queue, and {@link Waiter#sleepNanos} is set.
     *
     * @return 0 if they were taken; otherwise the nanoseconds after which to try again, which are a
     *     lower bound of the wait, or {@link Waits#NEVER}
     */
    long take(Waiter waiter, long nowNanos);

    /** Removes a caller from its queue and returns permits that it does not know of. */
    void leave(Waiter waiter);

    /** Returns permits that were not used. */
    void refund(long permits);

    /** Returns the rejection of a request. */
    RateLimitedException rejection(long permits, long waitNanos);
  }

  private static final class WaitingThread extends Waiter {
    private final Thread thread = Thread.currentThread();

    /**
     * Whether the thread was woken since its last try began. The permit of {@link LockSupport} is
     * not enough: before it parks, the thread wakes other callers, and any lock that it waits for
     * there consumes the permit.
     */
    private volatile boolean woken;

    WaitingThread(Limiter limiter, long number, long permits) {
      super(limiter, number, permits);
    }

    @Override
    void wake() {
      woken = true;
      LockSupport.unpark(thread);
    }
  }

  /** Waits for permits. Returns 0 if they were taken, otherwise the wait that was too long. */
  long await(Limiter limiter, long permits, long maxWaitNanos) {
    WaitingThread waiter = new WaitingThread(limiter, numbers.incrementAndGet(), permits);
    Attempt attempt = Attempt.startWaiting();
    boolean taken = false;
    try {
      long begin = ticker.getAsLong();
      for (long now = begin; ; now = ticker.getAsLong()) {
        waiter.woken = false;
        long wait = limiter.take(waiter, now);
        long left = maxWaitNanos - (now - begin);
        taken = wait == 0;
        if (taken || isHopeless(waiter, wait, left)) {
          return wait;
        }
        if (!waiter.woken) {
          park.accept(Math.min(waiter.sleepNanos, left));
        }
        if (Thread.interrupted()) {
          throw Calls.interrupted(new InterruptedException());
        }
      }
    } finally {
      if (!taken) {
        limiter.leave(waiter);
      }
      Attempt.stopWaiting(attempt);
    }
  }

  private static boolean isHopeless(Waiter waiter, long waitNanos, long leftNanos) {
    return waitNanos == Waits.NEVER || waitNanos > leftNanos || waiter.sleepNanos == LINE_FULL;
  }

  /** Starts a call when a permit is free. */
  <T extends @Nullable Object> CompletableFuture<T> awaitAsync(
      Limiter limiter, long maxWaitNanos, Call<? extends CompletionStage<T>, ?> call) {
    WaitingCall<T> waiter = new WaitingCall<>(limiter, maxWaitNanos, call);
    waiter.tryAgain();
    return waiter.future;
  }

  private final class WaitingCall<T extends @Nullable Object> extends Waiter {
    private final long maxWaitNanos;
    private final long begin = ticker.getAsLong();
    private final QueuedFuture<T> future;
    private final AtomicInteger tries = new AtomicInteger();
    private volatile boolean over;
    private volatile @Nullable ScheduledFuture<?> timer;

    WaitingCall(Limiter limiter, long maxWaitNanos, Call<? extends CompletionStage<T>, ?> call) {
      super(limiter, numbers.incrementAndGet(), 1);
      this.maxWaitNanos = maxWaitNanos;
      this.future =
          new QueuedFuture<>(call) {
            @Override
            protected void leaveQueue() {
              stop();
            }

            @Override
            protected void returnPermit() {} // a used permit does not return

            @Override
            protected void returnUnused() {
              limiter.refund(1);
            }
          };
    }

    private void stop() {
      over = true;
      limiter.leave(this);
      stopTimer();
    }

    private void stopTimer() {
      ScheduledFuture<?> pending = timer;
      if (pending != null) {
        pending.cancel(false);
      }
    }

    @Override
    void wake() {
      // The waking thread belongs to another call.
      SharedThreads.handOver(this::tryAgain, SharedThreads.WORKERS);
    }

    /** One thread tries at a time; another one makes it try once more. */
    void tryAgain() {
      if (tries.getAndIncrement() == 0) {
        do {
          tries.set(1);
          tryOnce();
        } while (tries.decrementAndGet() > 0);
      }
    }

    private void tryOnce() {
      if (over) {
        return;
      }
      stopTimer();
      long now = ticker.getAsLong();
      long wait = limiter.take(this, now);
      long left = maxWaitNanos - (now - begin);
      if (wait == 0) {
        over = true;
        future.admit();
      } else if (isHopeless(this, wait, left)) {
        stop();
        future.reject(limiter.rejection(1, wait));
      } else {
        timer =
            SharedThreads.TIMER.schedule(
                this::tryAgain, Math.min(sleepNanos, left), TimeUnit.NANOSECONDS);
        if (over) { // the caller left just now
          stop();
        }
      }
    }
  }
}
