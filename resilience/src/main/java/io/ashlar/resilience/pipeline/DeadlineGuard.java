package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Limits the time for all attempts of a call together. */
record DeadlineGuard(Duration limit, LongSupplier ticker) implements Guard {
  /**
   * The limit is that of an attempt, so that it is lifted from background work when the call
   * returns.
   */
  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    CallContext callers = requireTimeLeft();
    Attempt attempt = new Attempt(callers, limit.toNanos(), ticker, DeadlineGuard::expiry);
    try {
      return callers.with(attempt).call(() -> Calls.make(call));
    } catch (Exception failure) {
      if (attempt.hasExpired() && blamesTheCaller(failure, callers)) {
        throw expiry();
      }
      throw failure;
    } finally {
      attempt.end();
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    CallContext callers = CallContext.current();
    Deadline deadline = Deadline.after(limit, ticker);
    CompletionStage<T> stage = Calls.begin(() -> requireTimeLeft().with(deadline).<T>begin(call));
    if (Calls.hasSucceeded(stage)) {
      return stage.toCompletableFuture();
    }
    return new GuardFuture<T>() {
      @Override
      protected void onResult(@Nullable T result, @Nullable Throwable failure) {
        if (failure != null && deadline.hasPassed() && blamesTheCaller(failure, callers)) {
          deliver(null, expiry());
        } else {
          deliver(result, failure);
        }
      }
    }.follow(stage);
  }

  /**
   * Returns whether a call that has begun reports that its caller gave up, although the pipeline's
   * caller still waits. A cache would let its other callers repeat such a call one after the other.
   */
  private static boolean blamesTheCaller(Throwable failure, CallContext callers) {
    return !(failure instanceof CallRejectedException)
        && Calls.isCausedByCancellation(failure)
        && !callers.hasExpired();
  }

  private static CallAbandonedException expiry() {
    return new CallAbandonedException("the deadline passed during the call", null);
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
