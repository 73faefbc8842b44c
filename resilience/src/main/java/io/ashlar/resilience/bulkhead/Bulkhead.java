package io.ashlar.resilience.bulkhead;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.NestedGuards;
import io.ashlar.resilience.call.QueuedFuture;
import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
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
 * <p><b>Permits.</b> A call holds its permit until it returns or its stage completes, even if its
 * caller has given up. A time limiter therefore belongs outside the bulkhead, or with it in a
 * pipeline. If the call itself stops waiting for a dependency, the abandoned work holds only the
 * permits of that dependency. A pipeline, or a guard from {@link #withTimeLimit}, is such a
 * dependency: a bulkhead around it limits its callers, and not the work that they abandon.
 *
 * <p><b>Waiting.</b> Callers may wait for a permit in a queue of bounded length. New callers cannot
 * take a free permit from them, and callers that have given up or have waited too long never get
 * one. Waiting threads are parked; asynchronous calls wait without a thread. More {@linkplain
 * #forCriticality critical} calls go first and displace others from a full queue, but a lower class
 * gets one permit in sixteen unless the critical calls are late themselves.
 *
 * <p><b>Load shedding.</b> With a {@linkplain BulkheadBuilder#targetDelay(Duration, Duration)
 * target delay}, the bulkhead protects a server from overload. When a queue has not been empty for
 * an interval, its newest calls go first, and those that have waited longer than the target are
 * rejected. Critical calls and the only waiting call of a class are not rejected for that reason.
 *
 * <p><b>Cost.</b> While no caller waits, acquiring and releasing are one compare-and-set each. Only
 * the queue needs a lock.
 *
 * <p>Thread-safe. Nested calls take one permit each.
 */
public final class Bulkhead implements Guard {
  private final String name;
  private final @Nullable Duration maxWait;
  private final boolean isMaxWaitExplicit;
  private final long retryAfterNanos;
  private final LongSupplier ticker;
  private final Executor executor;
  private final ScheduledExecutorService scheduler;
  private final ReentrantLock lock = new ReentrantLock();
  private final Permits permits;
  private final Map<Criticality, LongAdder> rejected = new EnumMap<>(Criticality.class);
  private final Entrance normal;

  @GuardedBy("lock")
  private final AdmissionQueue queue;

  /** The latest time that was read under the lock. */
  @GuardedBy("lock")
  private long latestNanos;

  Bulkhead(BulkheadBuilder options) {
    this.name = options.name;
    this.permits = new Permits("bulkhead " + name, options.limit, lock, () -> admit(null));
    this.maxWait = options.longestWait();
    this.isMaxWaitExplicit = options.maxWait != null;
    this.retryAfterNanos = options.shedsLoad() ? options.intervalNanos : 0;
    this.ticker = options.ticker;
    this.executor = options.executor;
    this.scheduler = options.scheduler;
    this.queue =
        new AdmissionQueue(options.queueCapacity(), options.targetNanos, options.intervalNanos);
    this.latestNanos = ticker.getAsLong();
    this.normal = new Entrance(Criticality.NORMAL, null);
    for (Criticality criticality : Criticality.values()) {
      rejected.put(criticality, new LongAdder());
    }
  }

  /**
   * {@return a bulkhead with default options} It rejects a call immediately if no permit is
   * available.
   *
   * @param limit the number of permits, at least 1
   * @throws IllegalArgumentException if the limit is below 1
   */
  public static Bulkhead of(int limit) {
    return builder(limit).build();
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
   * Releases a permit. If a caller waits, it gets the permit.
   *
   * @throws IllegalStateException if no call is running, because a permit was released twice
   */
  public void release() {
    permits.release();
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

  /**
   * {@return the number of rejected calls since the bulkhead was built}
   *
   * @param criticality the class of the calls
   */
  public long rejected(Criticality criticality) {
    return Objects.requireNonNull(rejected.get(criticality), "criticality").sum();
  }

  /**
   * {@return whether a queue has not been empty for the interval of the {@linkplain
   * BulkheadBuilder#targetDelay(Duration, Duration) target delay}}
   */
  public boolean isOverloaded() {
    lock.lock();
    try {
      return queue.isOverloaded(time());
    } finally {
      lock.unlock();
    }
  }

  /** Acquires a permit for a call of normal criticality, see {@link #acquire(Criticality)}. */
  public void acquire() {
    normal.acquire();
  }

  /**
   * Acquires a permit, waiting for it as long as {@link BulkheadBuilder#maxWait} allows. It must be
   * released exactly once with {@link #release}.
   *
   * @param criticality the class of the call
   * @throws BulkheadFullException if there is no permit in time; in that case, nothing is acquired
   * @throws CallAbandonedException if the thread is interrupted; in that case, nothing is acquired
   */
  public void acquire(Criticality criticality) {
    new Entrance(criticality, null).acquire();
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    return normal.call(call);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    return normal.callAsync(call);
  }

  /**
   * {@return a guard for one class of calls, which shares the permits and the queue of this
   * bulkhead}
   *
   * @param criticality the class
   */
  public Guard forCriticality(Criticality criticality) {
    return new Entrance(criticality, null);
  }

  /**
   * {@return a guard that acquires a permit, starts a time limit, and hands the permit to the call}
   * This is how a pipeline combines the two. Unless {@link BulkheadBuilder#maxWait} is set, the
   * wait for the permit has a limit of the same length. A call that outlasts its limit keeps its
   * permit.
   *
   * @param timeLimiter limits the time of each call
   * @param criticality the class of the calls
   */
  public Guard withTimeLimit(TimeLimiter timeLimiter, Criticality criticality) {
    return new Entrance(criticality, Objects.requireNonNull(timeLimiter, "timeLimiter"));
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException if the inner guard is a time limiter or was nested from one,
   *     because a call that outlasts its limit would then run without a permit. A pipeline is
   *     accepted; see the section on permits
   */
  @Override
  public Guard around(Guard inner) {
    return normal.around(inner);
  }

  /** The way into the bulkhead for one class of calls. */
  private final class Entrance implements Guard {
    private final Criticality criticality;
    private final @Nullable TimeLimiter timeLimiter;
    private final long maxWaitNanos;

    Entrance(Criticality criticality, @Nullable TimeLimiter timeLimiter) {
      this.criticality = Objects.requireNonNull(criticality, "criticality");
      this.timeLimiter = timeLimiter;
      this.maxWaitNanos =
          timeLimiter == null || isMaxWaitExplicit
              ? Waits.nanos(maxWait)
              : Math.min(Waits.nanos(maxWait), Waits.nanos(timeLimiter.limit()));
    }

    void acquire() {
      if (!permits.tryAcquire()) {
        awaitPermit(criticality, Waits.withinDeadline(maxWaitNanos));
      }
    }

    @Override
    public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
      Objects.requireNonNull(call, "call");
      acquire();
      return timeLimiter == null ? callAndRelease(call) : handOver(call, timeLimiter);
    }

    /** The permit belongs to the call if that begins, and otherwise stays with the caller. */
    private <T extends @Nullable Object, X extends Exception> T handOver(
        Call<T, X> call, TimeLimiter limiter) throws X {
      AtomicBoolean claimed = new AtomicBoolean();
      try {
        return limiter.<T, X>call(() -> {
          if (claimed.getAndSet(true)) {
            throw new CallAbandonedException("the caller gave up before the call began", null);
          }
          return callAndRelease(call);
        });
      } finally {
        if (!claimed.getAndSet(true)) {
          release();
        }
      }
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> callAsync(
        Call<? extends CompletionStage<T>, ?> call) {
      Objects.requireNonNull(call, "call");
      if (permits.tryAcquire()) {
        return start(call);
      }
      try {
        long wait = CallContext.current().asyncWaitNanos(maxWaitNanos);
        return wait == 0
            ? CompletableFuture.failedFuture(reject(criticality))
            : new WaitingCall<T>(criticality, wait, () -> start(call)).enqueue(wait);
      } catch (RuntimeException noContext) { // thrown by the accessor of a thread-local value
        return CompletableFuture.failedFuture(noContext);
      }
    }

    private <T extends @Nullable Object> CompletableFuture<T> start(
        Call<? extends CompletionStage<T>, ?> call) {
      if (timeLimiter == null) {
        return startAndRelease(call);
      }
      AtomicBoolean hasBegun = new AtomicBoolean();
      CompletableFuture<T> limited =
          timeLimiter.callAsync(() -> {
            hasBegun.set(true);
            return startAndRelease(call);
          });
      if (!hasBegun.get()) {
        release();
      }
      return limited;
    }

    @Override
    public Guard around(Guard inner) {
      if (NestedGuards.contains(inner, TimeLimiter.class)) {
        throw new IllegalArgumentException(
            "bulkhead "
                + name
                + " cannot be outside a time limiter, because a call that outlasts its limit would run without a permit. Put both in a Pipeline, or use timeLimiter.around(bulkhead)");
      }
      return new NestedGuards(this, inner);
    }

    @Override
    public String toString() {
      return Bulkhead.this.toString();
    }
  }

  private <T extends @Nullable Object, X extends Exception> T callAndRelease(Call<T, X> call)
      throws X {
    try {
      return Calls.make(call);
    } finally {
      release();
    }
  }

  private <T extends @Nullable Object> CompletableFuture<T> startAndRelease(
      Call<? extends CompletionStage<T>, ?> call) {
    return GuardFuture.observing(Calls.<T>begin(call), (result, failure) -> release());
  }

  private BulkheadFullException reject(Criticality criticality) {
    Objects.requireNonNull(rejected.get(criticality)).increment();
    return new BulkheadFullException(name, limit(), maxWait, retryAfterNanos);
  }

  private void awaitPermit(Criticality criticality, long waitNanos) {
    if (waitNanos == 0) {
      throw reject(criticality);
    }
    Waiter waiter = new WaitingThread(criticality, ticker.getAsLong(), waitNanos);
    CallContext context = CallContext.current();
    context.beginWait();
    try {
      admit(waiter);
      long end = System.nanoTime() + waitNanos; // The ticker of a test stands still meanwhile.
      for (long left = waitNanos; left > 0 && waiter.state() == Waiter.State.WAITING; ) {
        Blocking.parkNanos(this, left);
        if (Thread.interrupted()) {
          throw Calls.interrupted(new InterruptedException());
        }
        left = end - System.nanoTime();
      }
    } catch (RuntimeException | Error interrupt) {
      if (leave(waiter) == Waiter.State.ADMITTED) {
        release();
      }
      throw interrupt;
    } finally {
      context.endWait();
    }
    if (leave(waiter) != Waiter.State.ADMITTED) {
      throw reject(criticality);
    }
  }

  /** Adds a new caller to the queue, if there is one, and passes the free permits on. */
  private void admit(@Nullable Waiter newcomer) {
    List<Waiter> settled;
    lock.lock();
    try {
      long now = time();
      if (newcomer != null) {
        queue.offer(newcomer, now);
        // From now on, a released permit comes here. One that was released before is free below.
        countWaiting(0);
      }
      while (permits.hasFree() && queue.size() > 0) {
        countWaiting(queue.admitNext(now) ? 1 : 0);
      }
      settled = queue.takeSettled();
    } finally {
      lock.unlock();
    }
    for (Waiter waiter : settled) {
      waiter.settled(waiter.equals(newcomer) ? Runnable::run : executor);
    }
  }

  /** Removes a caller from the queue if it still waits, and returns its final state. */
  private Waiter.State leave(Waiter waiter) {
    lock.lock();
    try {
      if (waiter.state() == Waiter.State.WAITING) {
        queue.leave(waiter);
        countWaiting(0);
      }
      return waiter.state();
    } finally {
      lock.unlock();
    }
  }

  /** Updates the number of waiting callers, and takes permits for admitted ones. */
  @GuardedBy("lock")
  private void countWaiting(int admitted) {
    permits.add(admitted, queue.size() - permits.waiting());
  }

  /** Returns a time that never moves backward, even if the ticker does. */
  @GuardedBy("lock")
  private long time() {
    latestNanos += Math.max(ticker.getAsLong() - latestNanos, 0);
    return latestNanos;
  }

  private static final class WaitingThread extends Waiter {
    private final Thread thread = Thread.currentThread();

    WaitingThread(Criticality criticality, long sinceNanos, long waitNanos) {
      super(criticality, sinceNanos, waitNanos);
    }

    @Override
    void settled(Executor runner) {
      LockSupport.unpark(thread);
    }
  }

  private final class WaitingCall<T extends @Nullable Object> extends Waiter {
    private final QueuedFuture<T> future;

    WaitingCall(
        Criticality criticality, long waitNanos, Call<? extends CompletionStage<T>, ?> start) {
      super(criticality, ticker.getAsLong(), waitNanos);
      this.future =
          new QueuedFuture<>(start) {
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

    CompletableFuture<T> enqueue(long waitNanos) {
      admit(this);
      if (state() == State.WAITING && waitNanos != Waits.UNLIMITED) {
        future.schedule(this::expire, waitNanos, scheduler);
      }
      return future;
    }

    private void expire() {
      if (leave(this) == State.LEFT && !future.isDone()) {
        future.reject(reject(criticality));
      }
    }

    @Override
    void settled(Executor runner) {
      SharedThreads.handOver(
          state() == State.ADMITTED ? future::admit : () -> future.reject(reject(criticality)),
          runner);
    }
  }

  @Override
  public String toString() {
    return "Bulkhead[name=" + name + ", " + permits + "]";
  }
}
