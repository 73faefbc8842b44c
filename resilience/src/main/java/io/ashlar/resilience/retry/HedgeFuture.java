package io.ashlar.resilience.retry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.CarriedContext;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.TransactionFence;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The attempts at one call, several at a time. No call starts or completes under the lock.
 *
 * @param <T> the type of the result
 */
final class HedgeFuture<T extends @Nullable Object> extends GuardFuture<T> {
  /** How far a failed attempt has got, in ascending order. */
  private enum Progress {
    NOT_EXECUTED,
    /** The service has begun the call, and then one of its guards has rejected it. */
    REJECTED_BY_SERVICE,
    EXECUTED;

    static Progress of(Throwable failure) {
      if (!FailureKind.of(failure).maybeExecuted()) {
        return NOT_EXECUTED;
      }
      boolean isRejection =
          Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
              .limit(MAX_CAUSES)
              .anyMatch(CallRejectedException.class::isInstance);
      return isRejection ? REJECTED_BY_SERVICE : EXECUTED;
    }
  }

  /** A chain of causes can have a cycle. */
  private static final int MAX_CAUSES = 32;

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

  /** The first failure among the attempts that got furthest. */
  @GuardedBy("lock")
  private @Nullable Throwable firstFailure;

  @GuardedBy("lock")
  private Progress furthest = Progress.NOT_EXECUTED;

  @GuardedBy("lock")
  private @Nullable Future<?> timer;

  HedgeFuture(Hedge hedge, Call<? extends CompletionStage<T>, ?> call) {
    this.hedge = hedge;
    this.call = TransactionFence.ofAsynchronousCaller().around(call);
    this.begin = hedge.ticker().getAsLong();
  }

  CompletableFuture<T> start() {
    race(1, caller.context(), caller.context().begin(call));
    return this;
  }

  private void race(int number, CallContext context, CompletionStage<T> stage) {
    CompletableFuture<T> attempt = GuardFuture.of(stage);
    var _ =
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
    Progress progress = failure == null ? null : Progress.of(failure);
    Throwable reported;
    lock.lock();
    try {
      running--;
      // The rejection of one attempt must not hide what happened to one that got further.
      if (progress != null && (firstFailure == null || progress.compareTo(furthest) > 0)) {
        firstFailure = failure;
        furthest = progress;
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
