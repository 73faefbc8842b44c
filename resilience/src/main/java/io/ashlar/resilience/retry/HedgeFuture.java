package io.ashlar.resilience.retry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.CarriedContext;
import io.ashlar.resilience.call.GuardFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The attempts at one call, several at a time. No call starts or completes under the lock.
 *
 * @param <T> the type of the result
 */
final class HedgeFuture<T extends @Nullable Object> extends GuardFuture<T> {
  private final Hedge hedge;
  private final Call<? extends CompletionStage<T>, ?> call;
  private final CarriedContext caller =
      new CarriedContext(CallContext.current().trackingEndpoints());
  private final long begin;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<CompletionStage<T>> attempts = new ArrayList<>(2);

  @GuardedBy("lock")
  private int running = 1;

  @GuardedBy("lock")
  private boolean isOver;

  @GuardedBy("lock")
  private @Nullable Throwable firstFailure;

  @GuardedBy("lock")
  private @Nullable Future<?> timer;

  HedgeFuture(Hedge hedge, Call<? extends CompletionStage<T>, ?> call) {
    this.hedge = hedge;
    this.call = call;
    this.begin = hedge.ticker().getAsLong();
  }

  CompletableFuture<T> start() {
    race(1, caller.context(), caller.context().begin(call));
    return this;
  }

  private void race(int number, CallContext context, CompletionStage<T> stage) {
    CompletableFuture<T> attempt = GuardFuture.of(stage);
    var unused =
        attempt.handle((result, failure) -> {
          onAttempt(number, result, failure);
          return true;
        });
    boolean hasLost;
    lock.lock();
    try {
      attempts.add(attempt);
      hasLost = isOver || isUnwanted();
      long delay = hedge.delayNanos();
      if (!hasLost && number < hedge.maxAttempts() && delay >= 0) {
        timer =
            hedge
                .scheduler()
                .schedule(
                    () -> attemptAgain(number + 1, context.forExtraAttempt()),
                    delay,
                    TimeUnit.NANOSECONDS);
      }
    } catch (RuntimeException noTimer) {
      return; // The running attempts go on alone.
    } finally {
      lock.unlock();
    }
    if (hasLost) {
      abandon(attempt);
    }
  }

  private void attemptAgain(int number, CallContext context) {
    lock.lock();
    try {
      if (isOver || isUnwanted() || caller.context().hasExpired() || !hedge.tryPay()) {
        return;
      }
      running++;
    } finally {
      lock.unlock();
    }
    race(number, context, caller.begin(() -> context.<T>begin(call)));
  }

  /** The first success decides the call. A failure decides it if no other attempt is running. */
  private void onAttempt(int number, @Nullable T result, @Nullable Throwable failure) {
    boolean wasExecuted = failure != null && FailureKind.of(failure).maybeExecuted();
    Throwable reported;
    lock.lock();
    try {
      running--;
      // The rejection of one attempt must not hide that another one was executed.
      if (firstFailure == null || (wasExecuted && !FailureKind.of(firstFailure).maybeExecuted())) {
        firstFailure = failure;
      }
      if (isOver || (failure != null && running > 0)) {
        return;
      }
      isOver = true;
      reported = failure == null ? null : firstFailure;
    } finally {
      lock.unlock();
    }
    if (failure == null) {
      hedge.countWinner(number);
    }
    if (failure == null || isUnwanted()) {
      hedge.observe(hedge.ticker().getAsLong() - begin);
    }
    abandon(this); // stops the timer and the losers
    deliver(result, reported);
  }

  @Override
  protected List<CompletionStage<T>> followed() {
    lock.lock();
    try {
      return List.copyOf(attempts);
    } finally {
      lock.unlock();
    }
  }

  @Override
  protected void onUnwanted() {
    lock.lock();
    try {
      if (timer != null) {
        timer.cancel(false);
      }
    } finally {
      lock.unlock();
    }
  }
}
