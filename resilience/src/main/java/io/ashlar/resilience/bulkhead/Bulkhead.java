package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.Permits;
import io.ashlar.resilience.call.QueuedFuture;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A limit on how many calls run concurrently, so that one slow service cannot occupy all threads or
 * connections of its caller (Nygard, Release It!, 2007, chapter 5).
 *
 * <pre>{@code
 * Bulkhead bulkhead = Bulkhead.builder(20).maxWait(Duration.ofMillis(100)).build();
 * int left = bulkhead.call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>Permits.</b> A call holds its permit until its work has ended, even if its caller has timed
 * out or has given up. So there are never more calls than permits.
 *
 * <p><b>Waiting.</b> Callers may wait for a permit, in a queue of bounded length, in arrival order.
 * Callers that have given up or have waited too long never get a permit. Waiting threads are
 * parked, so virtual threads do not pin their carriers; asynchronous calls wait without a thread.
 *
 * <p><b>Cost.</b> While no caller waits, acquiring and releasing are one compare-and-set each. Only
 * the queue needs a lock.
 *
 * <p>Thread-safe. Nested calls take one permit each.
 */
public final class Bulkhead implements Guard {
  private final String name;
  private final int queueCapacity;
  private final @Nullable Duration maxWait;
  private final long maxWaitNanos;
  private final LongSupplier ticker;
  private final Executor executor;
  private final ReentrantLock lock = new ReentrantLock();
  private final Permits permits;

  /** Waiting callers in arrival order. Guarded by the lock. */
  private final Set<Waiter> queue = new LinkedHashSet<>();

  /** A caller in the queue, compared by identity. */
  private abstract static class Waiter {
    private final long endNanos;

    /** Written under the lock, by the thread that passes a permit on. */
    private volatile boolean admitted;

    Waiter(long endNanos) {
      this.endNanos = endNanos;
    }

    /** Called without the lock after the caller was removed from the queue. */
    abstract void wake();
  }

  private static final class WaitingThread extends Waiter {
    private final Thread thread = Thread.currentThread();

    WaitingThread(long endNanos) {
      super(endNanos);
    }

    @Override
    void wake() {
      LockSupport.unpark(thread);
    }
  }

  private final class WaitingCall<T extends @Nullable Object> extends Waiter {
    private final QueuedFuture<T> future;

    WaitingCall(long endNanos, Call<? extends CompletionStage<T>, ?> call) {
      super(endNanos);
      this.future =
          new QueuedFuture<>(call) {
            @Override
            protected void leaveQueue() {
              leave(WaitingCall.this);
            }

            @Override
            protected void returnPermit() {
              release();
            }
          };
    }

    long leftNanos() {
      return ((Waiter) this).endNanos - ticker.getAsLong();
    }

    @Override
    void wake() {
      SharedThreads.handOver(
          super.admitted ? future::admit : () -> future.reject(rejection()), executor);
    }
  }

  Bulkhead(BulkheadBuilder options) {
    this.name = options.name;
    this.permits = new Permits("bulkhead " + name, options.limit, lock, this::admitWaiting);
    this.queueCapacity = options.queueCapacity();
    this.maxWait = options.longestWait();
    this.maxWaitNanos = Waits.nanos(maxWait);
    this.ticker = options.ticker;
    this.executor = options.executor;
  }

  /**
   * {@return a builder} By default, a call is rejected immediately if no permit is available.
   *
   * @param limit the number of permits, at least 1
   * @throws IllegalArgumentException if the limit is below 1
   */
  public static BulkheadBuilder builder(int limit) {
    return new BulkheadBuilder(Permits.checkLimit(limit));
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /** {@return the number of permits, at least 1} */
  public int limit() {
    return permits.limit();
  }

  /**
   * {@return the number of running calls, not negative; above the limit only after it was lowered}
   */
  public int inFlight() {
    return permits.inFlight();
  }

  /** {@return the number of waiting callers, from 0 to the capacity of the queue} */
  public int waiting() {
    return permits.waiting();
  }

  /**
   * Acquires a permit if one is free and no caller waits for it. Never waits itself.
   *
   * @return whether a permit was taken; it must be released exactly once with {@link #release}
   */
  public boolean tryAcquire() {
    return permits.tryAcquire();
  }

  /**
   * Acquires a permit, waiting for it as long as {@link BulkheadBuilder#maxWait} allows. It must be
   * released exactly once with {@link #release}.
   *
   * @throws BulkheadFullException if there is no permit in time; in that case, nothing is acquired
   * @throws io.ashlar.resilience.CallAbandonedException if the thread is interrupted; in that case,
   *     nothing is acquired
   */
  public void acquire() {
    if (!permits.tryAcquire()) {
      awaitPermit(maxWaitNanos);
    }
  }

  private BulkheadFullException rejection() {
    return new BulkheadFullException(name, limit(), maxWait);
  }

  private void awaitPermit(long waitNanos) {
    long wait = Waits.withinDeadline(waitNanos);
    if (wait <= 0) {
      throw rejection();
    }
    WaitingThread waiter = new WaitingThread(ticker.getAsLong() + wait);
    Attempt attempt = Attempt.startWaiting();
    try {
      if (!enqueue(waiter) || !await(waiter)) {
        throw rejection();
      }
    } catch (InterruptedException e) {
      throw Calls.interrupted(e);
    } finally {
      Attempt.stopWaiting(attempt);
    }
  }

  /**
   * Adds a caller to the queue if there is space. From then on permits are only passed on; one that
   * became free just before is passed on here.
   */
  private boolean enqueue(Waiter waiter) {
    lock.lock();
    try {
      if (queue.size() >= queueCapacity) {
        return false;
      }
      queue.add(waiter);
      permits.add(0, 1);
    } finally {
      lock.unlock();
    }
    admitWaiting();
    return true;
  }

  private boolean await(WaitingThread waiter) throws InterruptedException {
    boolean keeps = false;
    try {
      while (!isAdmitted(waiter)) {
        long left = ((Waiter) waiter).endNanos - ticker.getAsLong();
        if (left <= 0) {
          keeps = !leave(waiter) && isAdmitted(waiter);
          return keeps;
        }
        LockSupport.parkNanos(this, left);
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
      keeps = true;
      return true;
    } finally {
      // After an interrupt or a failure of the ticker: a permit may have been passed on meanwhile.
      if (!keeps && !leave(waiter) && isAdmitted(waiter)) {
        release();
      }
    }
  }

  private static boolean isAdmitted(Waiter waiter) {
    return waiter.admitted;
  }

  /** Removes a caller from the queue. Returns false if it was not there any more. */
  private boolean leave(Waiter waiter) {
    lock.lock();
    try {
      boolean left = queue.remove(waiter);
      if (left) {
        permits.add(0, -1);
      }
      return left;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Releases a permit. If a caller waits, it gets the permit.
   *
   * @throws IllegalStateException if no call is running, because a permit was released twice
   */
  public void release() {
    permits.release();
  }

  /** Passes free permits on to waiting callers, and removes those that have waited too long. */
  private void admitWaiting() {
    for (Waiter next = nextAdmitted(); next != null; next = nextAdmitted()) {
      next.wake();
    }
  }

  private @Nullable Waiter nextAdmitted() {
    lock.lock();
    try {
      if (queue.isEmpty() || !permits.hasFree()) {
        return null;
      }
      Iterator<Waiter> waiters = queue.iterator();
      Waiter first = waiters.next();
      waiters.remove();
      boolean inTime = isInTime(first);
      permits.add(inTime ? 1 : 0, -1);
      first.admitted = inTime;
      return first;
    } finally {
      lock.unlock();
    }
  }

  /** If the ticker fails, the caller is woken and finds out itself. */
  private boolean isInTime(Waiter waiter) {
    try {
      return waiter.endNanos - ticker.getAsLong() > 0;
    } catch (RuntimeException failure) {
      return true;
    }
  }

  /**
   * Changes the number of permits. If it rises, waiting callers are admitted immediately; if it
   * falls, running calls are not affected.
   *
   * @param limit at least 1
   * @throws IllegalArgumentException if it is below 1
   */
  public void setLimit(int limit) {
    permits.setLimit(limit);
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    acquire();
    return permits.callAndRelease(call);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    return permits.tryAcquire() ? permits.startAndRelease(call) : enqueued(call, maxWaitNanos);
  }

  /**
   * {@return a guard that shares this bulkhead's permits but has its own maximum wait}
   *
   * @param limit applies if it is shorter than {@link BulkheadBuilder#maxWait}
   */
  public Guard withMaxWait(Duration limit) {
    long waitNanos = Math.min(maxWaitNanos, Waits.nanos(limit));
    return new Guard() {
      @Override
      public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
        if (!permits.tryAcquire()) {
          awaitPermit(waitNanos);
        }
        return permits.callAndRelease(call);
      }

      @Override
      public <T extends @Nullable Object> CompletableFuture<T> callAsync(
          Call<? extends CompletionStage<T>, ?> call) {
        return permits.tryAcquire() ? permits.startAndRelease(call) : enqueued(call, waitNanos);
      }
    };
  }

  private <T extends @Nullable Object> CompletableFuture<T> enqueued(
      Call<? extends CompletionStage<T>, ?> call, long waitNanos) {
    try {
      long wait = Waits.withinDeadline(waitNanos);
      if (wait > 0) {
        WaitingCall<T> waiter = new WaitingCall<>(ticker.getAsLong() + wait, call);
        if (enqueue(waiter)) {
          return wait == Waits.UNLIMITED
              ? waiter.future
              : waiter.future.rejectAfter(waiter::leftNanos, SharedThreads.TIMER, this::rejection);
        }
        waiter.future.reject(rejection());
        return waiter.future;
      }
      return CompletableFuture.failedFuture(rejection());
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  @Override
  public String toString() {
    return "Bulkhead[name=" + name + ", " + permits + "]";
  }
}
