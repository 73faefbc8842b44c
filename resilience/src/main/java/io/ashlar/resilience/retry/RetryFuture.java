package io.ashlar.resilience.retry;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.call.AttemptedEndpoints;
import io.ashlar.resilience.call.AttemptsFuture;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Calls;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The attempts at an asynchronous call, one at a time.
 *
 * @param <T> the type of the result
 */
final class RetryFuture<T extends @Nullable Object> extends AttemptsFuture<T> {
  private final Retry retry;
  private final Call<? extends CompletionStage<T>, ?> call;
  private final ScheduledExecutorService scheduler;
  private final long begin;
  private final CallContext context = new CallContext();
  private final AttemptedEndpoints tried = AttemptedEndpoints.afterFirstAttempt();
  private final @Nullable Deadline deadline = Deadline.current();

  private volatile boolean unwanted;

  /** The last attempt that may have had an effect. */
  private volatile Retry.@Nullable AttemptResult<T> executed;

  /** The wait for the next attempt. */
  private volatile @Nullable Future<?> timer;

  /** Cleared by the timer or by the caller that leaves, whichever ends the wait first. */
  private final AtomicBoolean isWaiting = new AtomicBoolean();

  RetryFuture(
      Retry retry,
      Call<? extends CompletionStage<T>, ?> call,
      ScheduledExecutorService scheduler,
      long begin) {
    this.retry = retry;
    this.call = call;
    this.scheduler = scheduler;
    this.begin = begin;
  }

  /** Follows the first attempt, which the caller's thread has begun. */
  RetryFuture<T> startWith(CompletionStage<T> first) {
    follow(1, 0, first);
    return this;
  }

  private void follow(int number, long lastNanos, CompletionStage<T> stage) {
    attempt(
        stage,
        (result, failure) ->
            onDelivery(number, lastNanos, new Retry.AttemptResult<>(result, failure)));
  }

  private boolean onDelivery(int number, long lastNanos, Retry.AttemptResult<T> ending) {
    long delay;
    try {
      delay =
          retry.isFinal(ending.result(), ending.failure(), number > 1) || unwanted
              ? Retry.GIVES_UP
              : retry.nextDelay(number, lastNanos, begin, ending, deadline);
    } catch (RuntimeException | Error brokenTicker) {
      delay = Retry.GIVES_UP;
    }
    if (ending.maybeExecuted()) {
      executed = ending;
    }
    if (delay == Retry.GIVES_UP || !isPlanned(number + 1, delay)) {
      return finish(ending.result(), ending.after(executed).failure())
          || (ending.failure() == null && retry.unclaimed().take(ending.result()));
    }
    retry.discard(ending);
    return true;
  }

  /** Returns false if the scheduler is shut down. */
  private boolean isPlanned(int number, long delay) {
    isWaiting.set(true);
    try {
      timer = scheduler.schedule(() -> attemptAgain(number, delay), delay, TimeUnit.NANOSECONDS);
    } catch (RuntimeException rejected) {
      return false;
    }
    if (unwanted) {
      stopWaiting();
    }
    return true;
  }

  private void attemptAgain(int number, long delay) {
    if (isWaiting.getAndSet(false)) {
      follow(number, delay, Calls.begin(() -> context.call(() -> tried.call(call))));
      if (unwanted) { // The caller left while the attempt was starting.
        leaveAttempts();
      }
    }
  }

  @Override
  protected void onUnwanted() {
    unwanted = true;
    stopWaiting();
    super.onUnwanted();
  }

  private void stopWaiting() {
    Future<?> pending = timer;
    if (pending != null) {
      pending.cancel(false);
    }
    if (isWaiting.getAndSet(false)) {
      finish(null, new CallAbandonedException("the caller left before the next attempt", null));
    }
  }
}
