package io.ashlar.resilience.pipeline;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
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
    Attempt attempt =
        new Attempt(
            callers,
            limit.toNanos(),
            ticker,
            () -> new CallAbandonedException("the deadline passed during the call", null));
    try {
      return callers.with(attempt).call(() -> Calls.make(call));
    } finally {
      attempt.end();
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    return GuardFuture.of(
        Calls.<T>begin(() -> requireTimeLeft().with(Deadline.after(limit, ticker)).<T>begin(call)));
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
