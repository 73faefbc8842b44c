package io.ashlar.resilience.shedding;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.Permits;
import io.ashlar.resilience.call.QueuedFuture;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Protects a service that may get more requests than it can process. It limits the running requests
 * and keeps a short queue in front of them, in which fresh and critical requests go first.
 *
 * <pre>{@code
 * LoadShedder shedder = LoadShedder.builder(20).maxWait(Duration.ofMillis(200)).build();
 * Reply reply = shedder.call(() -> handle(request));
 * Reply paid = shedder.forCriticality(Criticality.CRITICAL).call(() -> pay(request));
 * }</pre>
 *
 * <p><b>While there is enough capacity</b>, the shedder is just a counter: acquiring and releasing
 * a permit are one compare-and-set each, nothing is allocated, and no clock is read.
 *
 * <p><b>During an overload</b>, requests wait. A free permit is passed on to one of them; newer
 * requests cannot overtake, and callers that have given up or have waited too long never get it.
 * The rules:
 *
 * <ol>
 *   <li>More critical requests go first, but a lower class gets one permit in sixteen, unless the
 *       critical requests are late themselves.
 *   <li>Within a class, requests are served in the order of arrival. When the queue has not been
 *       empty for an <em>interval</em> (100 ms), the newest go first, and requests that have waited
 *       longer than the <em>target</em> (5 ms) are rejected. Otherwise a request may wait for an
 *       interval.
 *   <li>The last waiting request of a class is not rejected for waiting long, because the next
 *       permit would stay unused. Critical requests are never rejected for that reason either. The
 *       newest of them goes first once the oldest has used half of its time.
 *   <li>If the queue is full, a request of a lower class is rejected to make room.
 * </ol>
 *
 * <p>A permit is held until the work has ended, even if the caller has given up. Waiting threads
 * are parked; asynchronous calls wait without a thread.
 *
 * <p><b>How it works.</b> The queue changes under a lock. A request that ends and finds others
 * waiting takes the lock and passes its permit on. Callers are notified after the lock was
 * released.
 *
 * <p>Thread-safe.
 */
public final class LoadShedder implements Guard {
  private final String name;
  private final long intervalNanos;
  private final long maxWaitNanos;
  private final LongSupplier ticker;
  private final Executor executor;
  private final ReentrantLock lock = new ReentrantLock();
  private final Permits permits;

  /** Guarded by the lock. */
  private final AdmissionQueue room;

  /** The number of waiting requests according to {@link #permits}. Guarded by the lock. */
  private int shownWaiting;

  /** The latest time that was read under the lock: used if the ticker fails. */
  private long latestNanos;

  /** A thread that waits. */
  private static final class ThreadWaiter extends Waiter {
    private final Thread thread = Thread.currentThread();

    ThreadWaiter(Criticality criticality, long sinceNanos, long maxWaitNanos) {
      super(criticality, sinceNanos, maxWaitNanos);
    }

    @Override
    boolean runsOthers() {
      return false;
    }

    @Override
    void settled() {
      LockSupport.unpark(thread);
    }
  }

  /** An asynchronous call that waits. */
  private final class CallWaiter<T extends @Nullable Object> extends Waiter {
    private final QueuedFuture<T> future;

    CallWaiter(
        Criticality criticality,
        long sinceNanos,
        long maxWaitNanos,
        Call<? extends CompletionStage<T>, ?> call) {
      super(criticality, sinceNanos, maxWaitNanos);
      this.future =
          new QueuedFuture<>(call) {
            @Override
            protected void leaveQueue() {
              leave(CallWaiter.this);
            }

            @Override
            protected void leaveQueueLate() {
              leaveLate(CallWaiter.this);
            }

            @Override
            protected void returnPermit() {
              release();
            }
          };
    }

    @Override
    void settled() {
      if (state() == State.SHED) {
        future.reject(rejection(this));
      } else {
        future.admit();
      }
    }
  }

  LoadShedder(LoadShedderBuilder options) {
    this.name = options.name;
    this.permits = new Permits("load shedder " + name, options.limit, lock, this::admitWaiting);
    this.intervalNanos = options.interval.toNanos();
    this.maxWaitNanos = Waits.nanos(options.maxWait);
    this.ticker = options.ticker;
    this.executor = options.executor;
    this.room = new AdmissionQueue(options.queueCapacity, options.target.toNanos(), intervalNanos);
    this.latestNanos = ticker.getAsLong();
  }

  /**
   * {@return a builder}
   *
   * @param limit the number of requests that the service processes concurrently, at least 1
   * @throws IllegalArgumentException if the limit is below 1
   */
  public static LoadShedderBuilder builder(int limit) {
    return new LoadShedderBuilder(Permits.checkLimit(limit));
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
   * {@return the number of running requests, not negative; above the limit only after it was
   * lowered}
   */
  public int inFlight() {
    return permits.inFlight();
  }

  /** {@return the number of waiting requests, from 0 to the capacity of the queue} */
  public int waiting() {
    return permits.waiting();
  }

  /**
   * {@return the number of rejected requests since the shedder was built} Takes the lock for a
   * moment.
   *
   * @param criticality the class of the requests
   * @param reason the reason of the rejections
   */
  public long shed(Criticality criticality, ShedReason reason) {
    Objects.requireNonNull(criticality, "criticality");
    Objects.requireNonNull(reason, "reason");
    lock.lock();
    try {
      return room.shed(criticality, reason);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether the queue of any class has not been empty for an interval. Takes the lock for a
   * moment.
   *
   * @return true while the newest requests go first
   */
  public boolean isOverloaded() {
    lock.lock();
    try {
      return room.isOverloaded(time());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Acquires a permit if one is free and no request waits for it.
   *
   * @return whether it was taken; it must be released exactly once with {@link #release}
   */
  public boolean tryAcquire() {
    return permits.tryAcquire();
  }

  /**
   * Acquires a permit, waiting for it as long as {@link LoadShedderBuilder#maxWait} allows. It must
   * be released exactly once with {@link #release}.
   *
   * @param criticality the class of the request
   * @throws LoadShedException if the request is rejected; in that case, nothing is acquired
   * @throws io.ashlar.resilience.CallAbandonedException if the thread is interrupted; in that case,
   *     nothing is acquired
   */
  public void acquire(Criticality criticality) {
    acquire(Objects.requireNonNull(criticality, "criticality"), maxWaitNanos);
  }

  private void acquire(Criticality criticality, long waitNanos) {
    if (permits.tryAcquire()) {
      return;
    }
    long maxWait = Waits.withinDeadline(waitNanos);
    ThreadWaiter waiter = new ThreadWaiter(criticality, ticker.getAsLong(), maxWait);
    Attempt attempt = Attempt.startWaiting();
    try {
      enqueue(waiter);
      await(waiter);
    } catch (InterruptedException e) {
      throw Calls.interrupted(e);
    } finally {
      Attempt.stopWaiting(attempt);
    }
  }

  /** Adds a request to the queue. A permit that has just become free is passed on here. */
  private void enqueue(Waiter waiter) {
    Waiter settled;
    lock.lock();
    try {
      long now = notBefore(waiter.sinceNanos);
      room.offer(waiter, now);
      showWaiting(0);
      admitWaiting(now);
      settled = room.takeSettled();
    } finally {
      lock.unlock();
    }
    notifyAll(settled, waiter);
  }

  /**
   * Notifies a chain of requests. Threads are woken first: the code of futures may wait for them.
   */
  private void notifyAll(@Nullable Waiter first, @Nullable Waiter own) {
    for (Waiter waiter = first; waiter != null; waiter = waiter.newer) {
      if (!waiter.runsOthers()) {
        waiter.settled();
      }
    }
    for (Waiter waiter = first; waiter != null; ) {
      Waiter next = waiter.newer;
      if (waiter.runsOthers()) {
        SharedThreads.handOver(waiter::settled, waiter.equals(own) ? Runnable::run : executor);
      }
      waiter = next;
    }
  }

  private void await(ThreadWaiter waiter) throws InterruptedException {
    boolean keeps = false;
    try {
      while (waiter.state() == Waiter.State.WAITING) {
        long left = waiter.deadlineNanos - ticker.getAsLong();
        if (left <= 0) {
          leaveLate(waiter);
          break;
        }
        LockSupport.parkNanos(this, left);
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
      keeps = waiter.state() == Waiter.State.ADMITTED;
    } finally {
      // After an interrupt or a failure of the ticker: a permit may have been passed on meanwhile.
      if (!keeps) {
        leave(waiter);
        if (waiter.state() == Waiter.State.ADMITTED) {
          release();
        }
      }
    }
    if (!keeps) {
      throw rejection(waiter);
    }
  }

  private LoadShedException rejection(Waiter waiter) {
    ShedReason reason = waiter.reason();
    return new LoadShedException(
        name,
        waiter.criticality,
        reason == null ? ShedReason.DEADLINE_PASSED : reason,
        intervalNanos);
  }

  /** Removes a request from the queue if it still waits. */
  private void leave(Waiter waiter) {
    if (waiter.state() != Waiter.State.WAITING) {
      return;
    }
    lock.lock();
    try {
      if (waiter.state() == Waiter.State.WAITING) {
        room.leave(waiter);
        showWaiting(0);
      }
    } finally {
      lock.unlock();
    }
  }

  private void leaveLate(Waiter waiter) {
    lock.lock();
    try {
      if (waiter.state() == Waiter.State.WAITING) {
        room.leaveLate(waiter);
        showWaiting(0);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Releases a permit. If a request waits, it gets the permit.
   *
   * @throws IllegalStateException if no request is running, because a permit was released twice
   */
  public void release() {
    permits.release();
  }

  private void admitWaiting() {
    Waiter settled;
    lock.lock();
    try {
      admitWaiting(time());
      settled = room.takeSettled();
    } finally {
      lock.unlock();
    }
    notifyAll(settled, null);
  }

  /** Passes free permits on while requests wait. Under the lock. */
  private void admitWaiting(long nowNanos) {
    while (permits.hasFree()) {
      Waiter next = room.poll(nowNanos);
      showWaiting(next == null ? 0 : 1);
      if (next == null) {
        return;
      }
    }
  }

  /** Updates the number of waiting requests, and takes permits for admitted ones. */
  private void showWaiting(int admitted) {
    int change = room.size() - shownWaiting;
    shownWaiting += change;
    if (admitted != 0 || change != 0) {
      permits.add(admitted, change);
    }
  }

  /** Returns the time, even if the ticker fails. Under the lock. */
  private long time() {
    try {
      return notBefore(ticker.getAsLong());
    } catch (RuntimeException failure) {
      return latestNanos;
    }
  }

  /** A clock that steps back must not change the order of arrival. Under the lock. */
  private long notBefore(long nowNanos) {
    if (nowNanos - latestNanos > 0) {
      latestNanos = nowNanos;
    }
    return latestNanos;
  }

  /**
   * Changes the number of permits. If it rises, waiting requests are admitted immediately; if it
   * falls, running requests are not affected. An adaptive limit can be passed on here.
   *
   * @param limit at least 1
   * @throws IllegalArgumentException if it is below 1
   */
  public void setLimit(int limit) {
    permits.setLimit(limit);
  }

  /** Makes a call of the class {@link Criticality#NORMAL}, see {@link #forCriticality}. */
  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    return call(call, Criticality.NORMAL, maxWaitNanos);
  }

  /** Starts a call of the class {@link Criticality#NORMAL}, see {@link #forCriticality}. */
  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    return callAsync(call, Criticality.NORMAL, maxWaitNanos);
  }

  /**
   * Returns the guard for a class of requests.
   *
   * @param criticality the class
   * @return a guard that shares the permits and the queue of this shedder
   */
  public Guard forCriticality(Criticality criticality) {
    return new View(this, Objects.requireNonNull(criticality, "criticality"), maxWaitNanos);
  }

  /**
   * {@return a guard for requests of one criticality, with its own maximum wait}
   *
   * @param criticality the criticality of its requests
   * @param maxWait applies if it is shorter than {@link LoadShedderBuilder#maxWait}
   */
  public Guard forCriticality(Criticality criticality, Duration maxWait) {
    return new View(
        this,
        Objects.requireNonNull(criticality, "criticality"),
        Math.min(maxWaitNanos, Waits.nanos(maxWait)));
  }

  private record View(LoadShedder shedder, Criticality criticality, long waitNanos)
      implements Guard {
    @Override
    public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
      return shedder.call(call, criticality, waitNanos);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> callAsync(
        Call<? extends CompletionStage<T>, ?> call) {
      return shedder.callAsync(call, criticality, waitNanos);
    }
  }

  private <T extends @Nullable Object, X extends Exception> T call(
      Call<T, X> call, Criticality criticality, long waitNanos) throws X {
    Objects.requireNonNull(call, "call");
    acquire(criticality, waitNanos);
    return permits.callAndRelease(call);
  }

  private <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call, Criticality criticality, long waitNanos) {
    Objects.requireNonNull(call, "call");
    return permits.tryAcquire()
        ? permits.startAndRelease(call)
        : enqueued(call, criticality, waitNanos);
  }

  private <T extends @Nullable Object> CompletableFuture<T> enqueued(
      Call<? extends CompletionStage<T>, ?> call, Criticality criticality, long waitNanos) {
    CallWaiter<T> waiter;
    long maxWait;
    try {
      maxWait = Waits.withinDeadline(waitNanos);
      waiter = new CallWaiter<>(criticality, ticker.getAsLong(), maxWait, call);
    } catch (RuntimeException brokenTicker) {
      return CompletableFuture.failedFuture(brokenTicker);
    }
    enqueue(waiter);
    return waiter.future.isDone() || maxWait == Waits.UNLIMITED
        ? waiter.future
        : waiter.future.rejectAfter(
            () -> waiter.deadlineNanos - ticker.getAsLong(),
            SharedThreads.TIMER,
            () -> rejection(waiter));
  }

  @Override
  public String toString() {
    return "LoadShedder[name=" + name + ", " + permits + "]";
  }
}
