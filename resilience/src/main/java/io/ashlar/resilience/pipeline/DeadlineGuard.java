package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.ExpiredLimits;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.QueueTime;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the time for all attempts of a call together. It stops no call, but translates the
 * exception of a call that has given up at this deadline; see {@link ExpiredLimits}.
 */
record DeadlineGuard(Duration limit, LongSupplier ticker) implements Guard {
  /**
   * The limit is that of an attempt, so that it is lifted from background work when the call
   * returns.
   */
  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    CallContext callers = requireTimeLeft();
    Deadline deadline = Deadline.after(limit, ticker);
    QueueTime queueTime = new QueueTime(callers, deadline);
    Attempt attempt = Attempt.ofPipeline(callers, deadline, limit.toNanos());
    try {
      return callers.with(attempt).with(queueTime).call(() -> Calls.make(call));
    } catch (Exception failure) {
      if (Thread.currentThread().isInterrupted()) {
        throw failure;
      }
      throw Calls.<X>rethrow(translate(failure, callers, deadline, queueTime));
    } finally {
      attempt.end();
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    CallContext callers = CallContext.current();
    Deadline deadline = Deadline.after(limit, ticker);
    QueueTime queueTime = new QueueTime(callers, deadline);
    CompletionStage<T> stage =
        Calls.begin(() -> requireTimeLeft().with(deadline).with(queueTime).<T>begin(call));
    if (Calls.hasSucceeded(stage)) {
      return stage.toCompletableFuture();
    }
    return new GuardFuture<T>() {
      @Override
      protected void onResult(@Nullable T result, @Nullable Throwable failure) {
        boolean isCancelledByCaller = isUnwanted() && failure instanceof CancellationException;
        if (failure == null || isCancelledByCaller) {
          deliver(result, failure);
        } else {
          deliver(null, translate(failure, callers, deadline, queueTime));
        }
      }
    }.follow(stage);
  }

  /** Returns the exception that the caller gets: a timeout if this deadline ended the call. */
  private Throwable translate(
      Throwable failure, CallContext callers, Deadline deadline, QueueTime queueTime) {
    if (!hasPassedFirst(deadline, callers.earliest())) {
      return ExpiredLimits.abandonedIfCutShort(failure, callers);
    }
    if (!ExpiredLimits.saysThatTheCallerGaveUp(failure)
        || Calls.cause(failure) instanceof CallRejectedException
        || Calls.isCausedBy(failure, InterruptedException.class)) {
      return failure;
    }
    if (queueTime.nanos() > limit.toNanos() / 2) {
      // It has no cause, so that a cache does not send its other callers into the same queue.
      return ExpiredLimits.abandoned(
          "the call spent most of its deadline waiting for a permit, limit=" + limit,
          null,
          failure);
    }
    return TimeLimitExceededException.ofPipeline(limit, failure);
  }

  private static boolean hasPassedFirst(Deadline own, @Nullable Deadline callers) {
    long left = own.leftNanos();
    return left <= 0 && (callers == null || left < callers.leftNanos());
  }

  private static CallContext requireTimeLeft() {
    CallContext context = CallContext.current();
    if (context.hasExpired()) {
      throw new DeadlineExceededException("pipeline");
    }
    return context;
  }

  @Override
  public String toString() {
    return "Deadline[limit=" + limit + "]";
  }
}
