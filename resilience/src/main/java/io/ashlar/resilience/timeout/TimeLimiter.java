package io.ashlar.resilience.timeout;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.call.AbandonedWork;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.UnclaimedResultHandler;
import io.ashlar.resilience.call.WorkerTask;
import java.time.Duration;
import java.util.Objects;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
 * calls there are, use a {@code Bulkhead}, inside or outside of the limiter: it keeps its permits
 * until the calls have ended.
 *
 * <p><b>Three exceptions</b> tell what happened: {@link TimeLimitExceededException} if this limit
 * expired during the call, {@link CallAbandonedException} if the caller's own {@link Deadline}
 * passed first or the call was waiting for a permit, and {@link CallRejectedException} if the call
 * had not begun, for example because the executor was full. Only the first one counts against the
 * service.
 *
 * <p><b>An interrupt never reaches another call</b>: it is not sent after the call has ended, and
 * it is never left behind in a thread that makes other calls.
 *
 * <p>Thread-safe.
 */
public final class TimeLimiter implements Guard {
  private final String name;
  private final Duration limit;
  private final long limitNanos;
  private final @Nullable Executor executor;
  private final ScheduledExecutorService scheduler;
  private final UnclaimedResultHandler unclaimed;
  private final LongSupplier ticker;
  private final LongAdder exceeded = new LongAdder();

  TimeLimiter(TimeLimiterBuilder options) {
    this.name = options.name;
    this.limit = options.limit;
    this.limitNanos = options.limit.toNanos();
    this.executor = options.executor;
    this.scheduler = options.scheduler;
    this.unclaimed = new UnclaimedResultHandler("time limiter " + name, options.unclaimed);
    this.ticker = options.ticker;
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

  /** The time for one call: the own limit, or less if the caller's deadline is shorter. */
  private record Budget(
      long nanos, Deadline deadline, @Nullable Supplier<ResilienceException> outersExpiry) {}

  private Budget budget() {
    Deadline outer = Deadline.current();
    long left = outer == null ? Long.MAX_VALUE : outer.leftNanos();
    if (left <= 0) {
      throw new DeadlineExceededException(name);
    }
    return outer != null && left < limitNanos
        ? new Budget(left, outer, Attempt.expiry(outer))
        : new Budget(limitNanos, Deadline.at(ticker.getAsLong() + limitNanos, ticker), null);
  }

  /** Returns the attempt at a call. Guards inside may notice first that its time has expired. */
  private Attempt attempt(Budget budget) {
    Attempt attempt = new Attempt();
    if (budget.outersExpiry == null) {
      AtomicBoolean counted = new AtomicBoolean();
      attempt.setLimit(
          budget.deadline,
          () -> {
            if (counted.compareAndSet(false, true)) {
              exceeded.increment();
            }
            return new TimeLimitExceededException(name, limit);
          });
    }
    return attempt;
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    Budget budget = budget();
    Attempt attempt = attempt(budget);
    return executor == null
        ? callHere(call, budget, attempt)
        : callThere(call, budget, attempt, executor);
  }

  private <T extends @Nullable Object, X extends Exception> T callThere(
      Call<T, X> call, Budget budget, Attempt attempt, Executor workers) throws X {
    WorkerTask<T> task = new WorkerTask<>(() -> bound(call, budget, attempt), unclaimed);
    try {
      workers.execute(task);
    } catch (RejectedExecutionException full) {
      task.abandon();
      throw new CallRejectedException(name, "the executor of time limiter " + name + " is full", 0);
    }
    try {
      return task.get(budget.nanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      ResilienceException reason = expiry(budget, attempt, task.withdraw());
      if (leave(task, attempt, reason.outcome())) {
        throw reason;
      }
      return task.<X>result(); // it has ended after all, at the last moment
    } catch (InterruptedException e) {
      if (!leave(task, attempt, Outcome.NONE)) {
        task.abandonResult();
      }
      throw Calls.interrupted(e);
    } catch (ExecutionException e) {
      throw Calls.<X>rethrow(e.getCause());
    }
  }

  private static <T extends @Nullable Object, X extends Exception> T bound(
      Call<T, X> call, Budget budget, Attempt attempt) throws X, InterruptedException {
    return attempt.call(() -> budget.deadline.call(call));
  }

  /** Leaves a call behind. Returns false if it has ended. */
  private static boolean leave(WorkerTask<?> task, Attempt attempt, Outcome outcome) {
    attempt.stop(outcome);
    if (!task.abandon()) {
      attempt.end();
      return false;
    }
    var unused =
        task.end()
            .handle((nothing, failure) -> {
              attempt.end();
              return true;
            });
    AbandonedWork.add(task.end());
    return true;
  }

  /** Returns what the caller gets when its time has expired, and counts it. */
  private ResilienceException expiry(Budget budget, Attempt attempt, boolean isQueued) {
    if (!isQueued && !attempt.isWaiting()) {
      return (budget.outersExpiry == null ? attempt.expiry() : budget.outersExpiry).get();
    }
    if (!isQueued) { // Other parts of the call may have been executed.
      return new CallAbandonedException(
          "time limit " + name + " expired while the call waited for a permit", null);
    }
    return budget.outersExpiry == null
        ? new CallRejectedException(
            name, "time limit " + name + " expired before the call began, limit=" + limit, 0)
        : new DeadlineExceededException(name);
  }

  private <T extends @Nullable Object, X extends Exception> T callHere(
      Call<T, X> call, Budget budget, Attempt attempt) throws X {
    Interrupter interrupter = new Interrupter(budget, attempt);
    Future<?> timer = scheduler.schedule(interrupter, budget.nanos, TimeUnit.NANOSECONDS);
    T result;
    try {
      result = Calls.make(() -> bound(call, budget, attempt));
    } catch (Throwable failure) {
      timer.cancel(false);
      if (interrupter.hasFired() && !(failure instanceof CallRejectedException)) {
        throw interrupter.reason();
      }
      throw failure; // a rejection inside says more: the call has not begun
    }
    timer.cancel(false);
    if (interrupter.hasFired()) {
      unclaimed.accept(result);
      throw interrupter.reason();
    }
    return result;
  }

  /** Interrupts the thread that makes a call, unless the call has ended. */
  private final class Interrupter implements Runnable {
    private final Thread thread = Thread.currentThread();
    private final Budget budget;
    private final Attempt attempt;
    private final CompletableFuture<ResilienceException> reason = new CompletableFuture<>();
    private final AtomicBoolean decided = new AtomicBoolean();

    /** Read before the call: during it, another time limit may interrupt the thread, too. */
    private final boolean wasInterrupted = thread.isInterrupted();

    Interrupter(Budget budget, Attempt attempt) {
      this.budget = budget;
      this.attempt = attempt;
      attempt.setThread(thread);
    }

    @Override
    public void run() {
      if (decided.compareAndSet(false, true)) {
        ResilienceException expiry = expiry(budget, attempt, false);
        attempt.stop(expiry.outcome());
        thread.interrupt();
        reason.complete(expiry);
      }
    }

    /**
     * Ends the call. If the interrupt was sent, it has arrived and is cleared, unless the caller or
     * a time limit around this one has interrupted the thread, too.
     */
    @SuppressWarnings({"ThreadInterrupted", "ResultOfMethodCallIgnored"})
    boolean hasFired() {
      if (decided.compareAndSet(false, true)) {
        return false;
      }
      ResilienceException unused = reason.join();
      Thread.interrupted();
      if (wasInterrupted || Attempt.isThreadStopped()) {
        thread.interrupt();
      }
      attempt.end();
      return true;
    }

    ResilienceException reason() {
      return reason.join();
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    Budget budget;
    try {
      budget = budget();
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
    Attempt attempt = attempt(budget);
    CompletionStage<T> stage = Calls.begin(() -> bound(call, budget, attempt));
    // A timer could otherwise report a timeout before a failure that is already known is delivered.
    boolean isDone =
        stage.getClass() == CompletableFuture.class && stage.toCompletableFuture().isDone();
    if (isDone && !Calls.hasSucceeded(stage)) {
      return new LimitedFuture<T>(attempt, unclaimed).follow(stage);
    }
    return Calls.hasSucceeded(stage)
        ? stage.toCompletableFuture()
        : new LimitedFuture<T>(attempt, unclaimed)
            .start(scheduler, budget.nanos, () -> expiry(budget, attempt, false))
            .follow(stage);
  }

  @Override
  public String toString() {
    return "TimeLimiter[name=" + name + ", limit=" + limit + "]";
  }
}
