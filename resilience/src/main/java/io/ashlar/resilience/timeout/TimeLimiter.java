package io.ashlar.resilience.timeout;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.CallbackFailures;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.CarriedContext;
import io.ashlar.resilience.call.ExpiredLimits;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.NestedGuards;
import io.ashlar.resilience.call.TransactionFence;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A limit on how long a caller waits for a call.
 *
 * <pre>{@code
 * TimeLimiter limiter = TimeLimiter.of(Duration.ofMillis(200));
 * int left = limiter.call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>The caller gets a response in time</b>, whatever the call does. {@link #call} makes the
 * call in another thread, with the caller's context, and interrupts it when the limit expires.
 * {@link #callAsync} leaves the call's stage alone, because other callers may wait for it; see
 * {@link Call#cancellable}. A call that ignores the interrupt keeps running. To limit how many such
 * calls there are, put a {@code Bulkhead} inside the limiter, or both in a pipeline. The late
 * result of a blocking call is closed if it is {@link AutoCloseable}. That of an asynchronous call
 * may be shared, so it stays open.
 *
 * <p><b>A Spring transaction stays in the caller's thread.</b> If the caller is in one that is not
 * read-only, the call fails when it uses a resource of that transaction, because its writes would
 * survive a rollback. Use {@link TimeLimiterBuilder#inCallerThread} to take part in the
 * transaction, or {@code REQUIRES_NEW} for an independent one.
 *
 * <p><b>The limit is the call's {@link Deadline}</b> while the call runs. Asynchronous work that
 * the call starts begins no retry or hedge once the limit expires, and goes on without a limit if
 * the call returns in time. The timer of an asynchronous call starts when the call has returned its
 * stage.
 *
 * <p><b>Three exceptions</b> tell what happened: {@link TimeLimitExceededException} if this limit
 * expired during the call, {@link CallAbandonedException} if the caller's own {@link Deadline}
 * passed first or any part of the call was waiting for a permit, and {@link CallRejectedException}
 * if the call had not begun, for example because the executor was full. Only the first one counts
 * against the service.
 *
 * <p><b>An interrupt never reaches another call</b>: it is not sent after the call has ended, and
 * it is never left behind in a thread that makes other calls.
 *
 * <p>Thread-safe.
 */
public final class TimeLimiter implements Guard {
  private static final Logger LOG = LoggerFactory.getLogger(TimeLimiter.class);

  private final String name;
  private final String leavesTransaction;
  private final Duration limit;
  private final long limitNanos;
  private final @Nullable Executor executor;
  private final ScheduledExecutorService scheduler;
  private final LongSupplier ticker;
  private final LongAdder exceeded = new LongAdder();
  private final CallbackFailures failedCloses;

  TimeLimiter(TimeLimiterBuilder options) {
    this.name = options.name;
    this.leavesTransaction =
        "time limiter "
            + name
            + " makes this call in another thread, outside the caller's transaction, so a rollback would not undo it. Build the limiter with inCallerThread(), or begin the transaction inside the call instead of around it, or give the call its own with REQUIRES_NEW";
    this.limit = options.limit;
    this.limitNanos = options.limit.toNanos();
    this.executor = options.executor;
    this.scheduler = options.scheduler;
    this.ticker = options.ticker;
    this.failedCloses = new CallbackFailures(LOG, "time limiter", name);
  }

  /**
   * {@return a limiter with default options}
   *
   * @param limit how long a call may take, from 1 nanosecond to 366 days
   * @throws IllegalArgumentException if the limit is out of range
   */
  public static TimeLimiter of(Duration limit) {
    return builder(limit).build();
  }

  /**
   * {@return a builder}
   *
   * @param limit how long a call may take, from 1 nanosecond to 366 days
   * @throws IllegalArgumentException if the limit is out of range
   */
  public static TimeLimiterBuilder builder(Duration limit) {
    return new TimeLimiterBuilder(limit);
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /**
   * Returns the limit.
   *
   * @return a positive time
   */
  public Duration limit() {
    return limit;
  }

  /**
   * Returns how often the limit was exceeded.
   *
   * @return the number of calls since the limiter was built
   */
  public long exceeded() {
    return exceeded.sum();
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    LimitedCall limited = new LimitedCall();
    long nanos = Waits.withinDeadline(limitNanos);
    return executor == null
        ? limited.callInline(call, nanos)
        : limited.callInWorker(
            TransactionFence.ofCaller(leavesTransaction).around(call), nanos, executor);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    try {
      return new LimitedCall().start(call);
    } catch (RuntimeException notStarted) {
      return CompletableFuture.failedFuture(notStarted);
    }
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException if the inner guard is a circuit breaker or was nested from
   *     one, because a breaker counts only the timeouts inside it. A pipeline is accepted: this
   *     limit then applies to the whole request, and the pipeline has its own limit for its service
   */
  @Override
  public Guard around(Guard inner) {
    if (NestedGuards.contains(inner, CircuitBreaker.class)) {
      throw new IllegalArgumentException(
          "time limiter "
              + name
              + " cannot be outside a circuit breaker, because a hanging service would never open the circuit. Use breaker.around(timeLimiter), or put both in a Pipeline");
    }
    return new NestedGuards(this, inner);
  }

  /** One call under this limit. */
  private final class LimitedCall {
    private final CallContext callerContext = CallContext.current();
    private final Attempt attempt;
    private final CallContext context;

    LimitedCall() {
      if (callerContext.hasExpired()) {
        throw new DeadlineExceededException(name);
      }
      attempt =
          Attempt.ofTimeLimiter(
              callerContext,
              limitNanos,
              ticker,
              expired ->
                  new TimeLimitExceededException(
                      name, limit, expired.allowsRetry(), /* failure= */ null));
      context = callerContext.with(attempt);
    }

    /**
     * Stops the call because its time is up. Returns false if it has ended or was stopped before.
     *
     * @param nanos the time that the call had, which is below the limit if a deadline was closer
     */
    private boolean expire(long nanos) {
      ResilienceException reason =
          nanos < limitNanos ? ExpiredLimits.cutShort(null) : attempt.reason();
      boolean stopped = attempt.stop(reason);
      if (stopped && reason instanceof TimeLimitExceededException) {
        exceeded.increment();
      }
      return stopped;
    }

    /**
     * Returns whether a failure only reflects the expiry of this limit. An inner time limiter or
     * client treats this limit as its deadline, and may notice the expiry first. It then reports
     * that its caller gave up, but the outer guards must see the expiry instead.
     */
    private boolean isExpiry(@Nullable Throwable failure) {
      return failure != null
          && attempt.hasExpired()
          && ExpiredLimits.saysThatTheCallerGaveUp(failure);
    }

    /**
     * Returns why the call was stopped, together with its own exception. The interrupt that has
     * stopped it is not worth reporting.
     */
    private ResilienceException reasonWith(@Nullable Throwable failure) {
      ResilienceException reason = attempt.reason();
      if (failure == null || Calls.isCausedBy(failure, InterruptedException.class)) {
        return reason;
      }
      return reason instanceof TimeLimitExceededException timeout
          ? timeout.withFailure(failure)
          : ExpiredLimits.abandoned(
              String.valueOf(reason.getMessage()), reason.getCause(), failure);
    }

    <T extends @Nullable Object, X extends Exception> T callInWorker(
        Call<T, X> call, long nanos, Executor workers) throws X {
      CarriedContext carried = new CarriedContext(context);
      // Set by the worker to begin the call, or by the caller to make sure that it never begins.
      AtomicBoolean claimed = new AtomicBoolean();
      WorkerTask<T> task =
          new WorkerTask<>(
              failedCloses,
              () -> {
                if (!tryClaim(claimed)) {
                  throw new CancellationException();
                }
                return carried.call(() -> Calls.make(call));
              });
      // The JDK never preempts a virtual thread. While the call computes, a virtual caller may
      // therefore get no processor on which to send the interrupt.
      Future<?> timer =
          Thread.currentThread().isVirtual()
              ? scheduler.schedule(
                  () -> stopWorker(task, claimed, nanos), nanos, TimeUnit.NANOSECONDS)
              : null;
      callerContext.enterQueue();
      try {
        workers.execute(task);
        T result = task.take(nanos);
        if (!attempt.end()) { // The timer has stopped the call just as it returned.
          failedCloses.discard(result);
          throw attempt.reason();
        }
        return result;
      } catch (RejectedExecutionException full) {
        throw new CallRejectedException(
            name, "the executor of time limiter " + name + " is full", 0);
      } catch (TimeoutException | CancellationException e) {
        if (tryClaim(claimed)) {
          throw notBegun(nanos);
        }
        expire(nanos);
        throw attempt.reason();
      } catch (InterruptedException e) {
        CallAbandonedException reason = Calls.interrupted(e);
        attempt.stop(reason);
        throw reason;
      } catch (ExecutionException e) {
        Throwable failure = Objects.requireNonNull(e.getCause());
        if (isExpiry(failure)) {
          expire(nanos);
          throw reasonWith(failure);
        }
        throw Calls.<X>rethrow(ExpiredLimits.abandonedIfCutShort(failure, callerContext));
      } finally {
        if (timer != null) {
          timer.cancel(false);
        }
        tryClaim(claimed);
        attempt.end();
        task.abandon();
      }
    }

    /** Interrupts a call at its limit, or keeps it from beginning, on behalf of its caller. */
    private void stopWorker(Future<?> task, AtomicBoolean claimed, long nanos) {
      if (claimed.get() && !task.isDone()) {
        expire(nanos);
      }
      task.cancel(true);
    }

    /** Ends the wait for a worker. Returns false if the other thread has already ended it. */
    private boolean tryClaim(AtomicBoolean claimed) {
      if (claimed.getAndSet(true)) {
        return false;
      }
      callerContext.leaveQueue();
      return true;
    }

    private CallRejectedException notBegun(long nanos) {
      return nanos < limitNanos
          ? new DeadlineExceededException(name)
          : new CallRejectedException(
              name, "time limit " + name + " expired before the call began, limit=" + limit, 0);
    }

    <T extends @Nullable Object, X extends Exception> T callInline(Call<T, X> call, long nanos)
        throws X {
      Thread thread = Thread.currentThread();
      boolean wasInterrupted = thread.isInterrupted();
      CompletableFuture<Boolean> interruptSent = new CompletableFuture<>();
      Runnable interrupter =
          () -> {
            if (expire(nanos)) {
              attempt.interrupt(thread);
              interruptSent.complete(true);
            }
          };
      Future<?> timer = scheduler.schedule(interrupter, nanos, TimeUnit.NANOSECONDS);
      T result;
      try {
        result = context.call(() -> Calls.make(call));
      } catch (Throwable failure) {
        if (isExpiry(failure)) {
          interrupter.run();
        }
        // Prefer an inner guard's rejection to the timeout: it shows that the call never began.
        if (tryEndInline(timer, interruptSent, wasInterrupted)
            || failure instanceof CallRejectedException) {
          throw Calls.<X>rethrow(ExpiredLimits.abandonedIfCutShort(failure, callerContext));
        }
        throw reasonWith(failure);
      }
      if (!tryEndInline(timer, interruptSent, wasInterrupted)) {
        failedCloses.discard(result);
        throw attempt.reason();
      }
      return result;
    }

    /**
     * Returns whether the call has ended in time. Otherwise it waits for the interrupt and clears
     * it, unless the caller or an enclosing time limit has interrupted the thread too.
     */
    private boolean tryEndInline(
        Future<?> timer, CompletableFuture<Boolean> interruptSent, boolean wasInterrupted) {
      timer.cancel(false);
      if (attempt.end()) {
        return true;
      }
      Blocking.join(interruptSent);
      Thread.interrupted();
      if (wasInterrupted || attempt.isInterruptedFromOutside()) {
        Thread.currentThread().interrupt();
      }
      return false;
    }

    <T extends @Nullable Object> CompletableFuture<T> start(
        Call<? extends CompletionStage<T>, ?> call) {
      long nanos = context.asyncWaitNanos(limitNanos);
      CompletionStage<T> stage = context.begin(call);
      if (Calls.hasSucceeded(stage)) {
        attempt.end();
        return stage.toCompletableFuture();
      }
      return new LimitedFuture<T>(nanos).start(stage);
    }

    /**
     * Completed by the call's stage or by a timer. The timer keeps running if the caller gives up,
     * because the guards outside must still notice a service that never responds.
     */
    private final class LimitedFuture<T extends @Nullable Object> extends GuardFuture<T> {
      /** The time that the call has, which is below the limit if a deadline is closer. */
      private final long nanos;

      private volatile @Nullable Future<?> timer;

      LimitedFuture(long nanos) {
        this.nanos = nanos;
      }

      CompletableFuture<T> start(CompletionStage<T> stage) {
        var _ = follow(stage);
        if (!attempt.hasEnded()) {
          try {
            timer = scheduler.schedule(() -> onExpiry(null), nanos, TimeUnit.NANOSECONDS);
          } catch (RuntimeException noTimer) {
            completeExceptionally(noTimer);
          }
          if (attempt.hasEnded()) {
            stopTimer();
          }
        }
        return this;
      }

      private void onExpiry(@Nullable Throwable failure) {
        if (expire(nanos)) {
          abandon(this); // first, so that cancelled work has freed its permit for a retry
          deliver(null, reasonWith(failure));
        }
      }

      @Override
      protected void onResult(@Nullable T result, @Nullable Throwable failure) {
        if (isExpiry(failure)) {
          onExpiry(failure);
        } else if (attempt.end()) {
          stopTimer();
          deliver(
              result,
              failure == null ? null : ExpiredLimits.abandonedIfCutShort(failure, callerContext));
        }
      }

      private void stopTimer() {
        Future<?> pending = timer;
        if (pending != null) {
          pending.cancel(false);
        }
      }
    }
  }

  @Override
  public String toString() {
    return "TimeLimiter[name=" + name + ", limit=" + limit + "]";
  }
}
