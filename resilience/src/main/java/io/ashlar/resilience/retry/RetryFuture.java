package io.ashlar.resilience.retry;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.CarriedContext;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.TransactionFence;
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
final class RetryFuture<T extends @Nullable Object> extends GuardFuture<T> {
  private final Retry retry;
  private final Call<? extends CompletionStage<T>, ?> call;
  private final CarriedContext caller;
  private final ScheduledExecutorService scheduler;
  private final long begin;

  // Used by one attempt at a time. The scheduler orders the attempts.
  private int attempt = 1;
  private long delay;
  private CallContext context;

  /** The last attempt that may have had an effect. */
  private Retry.@Nullable AttemptResult<T> executed;

  /** Cleared by the timer or by the caller that leaves, whichever ends the wait first. */
  private final AtomicBoolean isWaiting = new AtomicBoolean();

  private volatile @Nullable Future<?> timer;

  RetryFuture(
      Retry retry,
      Call<? extends CompletionStage<T>, ?> call,
      CallContext context,
      ScheduledExecutorService scheduler,
      long begin) {
    this.retry = retry;
    this.call = TransactionFence.ofAsynchronousCaller().around(call);
    this.caller = new CarriedContext(context);
    this.context = context;
    this.scheduler = scheduler;
    this.begin = begin;
  }

  @Override
  protected void onResult(@Nullable T result, @Nullable Throwable failure) {
    Retry.AttemptResult<T> last = new Retry.AttemptResult<>(result, failure);
    try {
      boolean isFinal = retry.tryFinish(result, failure, attempt > 1);
      if (isFinal && failure == null) {
        deliver(result, null);
        return;
      }
      if (!isFinal && !isUnwanted() && tryScheduleNext(last)) {
        return;
      }
    } catch (RuntimeException | Error noTimer) {
      isWaiting.set(false); // The caller gets the outcome of the attempt.
    }
    giveUp(last.after(executed));
  }

  private boolean tryScheduleNext(Retry.AttemptResult<T> last) {
    delay = retry.nextDelay(attempt, delay, begin, last, context, context.deadline());
    if (delay == Retry.GIVES_UP) {
      return false;
    }
    executed = last.maybeExecuted() ? last : executed;
    isWaiting.set(true);
    timer = scheduler.schedule(() -> attemptAgain(last), delay, TimeUnit.NANOSECONDS);
    if (isUnwanted()) {
      onUnwanted();
    }
    return true;
  }

  private void attemptAgain(Retry.AttemptResult<T> last) {
    if (!isWaiting.getAndSet(false)) {
      return;
    }
    if (isUnwanted() || context.hasExpired()) {
      giveUp(last.after(executed));
    } else {
      attempt++;
      context = context.forNextAttempt();
      var _ = follow(caller.begin(() -> context.<T>begin(call)));
    }
  }

  private void giveUp(Retry.AttemptResult<T> outcome) {
    retry.giveUp(attempt, outcome);
    deliver(outcome.result(), outcome.failure());
  }

  @Override
  protected void onUnwanted() {
    Future<?> pending = timer;
    if (pending != null) {
      pending.cancel(false);
    }
    if (isWaiting.getAndSet(false)) {
      giveUp(
          new Retry.AttemptResult<>(
              null,
              new CallAbandonedException("the caller gave up before the next attempt", null)));
    }
  }
}
