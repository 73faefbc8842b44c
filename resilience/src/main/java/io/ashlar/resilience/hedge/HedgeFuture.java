package io.ashlar.resilience.hedge;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.AttemptedEndpoints;
import io.ashlar.resilience.call.AttemptsFuture;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.Calls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The attempts at one call, several at a time. The lock guards the fields; no user code runs while
 * it is held.
 *
 * @param <T> the type of the result
 */
final class HedgeFuture<T extends @Nullable Object> extends AttemptsFuture<T> {
  private final Hedge hedge;
  private final Call<? extends CompletionStage<T>, ?> call;
  private final ReentrantLock lock = new ReentrantLock();
  private final long begin;

  /** Captured when the first attempt does not succeed immediately. */
  private @Nullable CallContext context;

  private final List<Attempt> attempts = new ArrayList<>(2);
  private final Set<@Nullable Object> results = Collections.newSetFromMap(new IdentityHashMap<>(2));
  private int begun;
  private int failed;
  private boolean over;
  private boolean wasExecuted;
  private @Nullable Throwable firstFailure;
  private @Nullable Future<?> timer;

  HedgeFuture(Hedge hedge, Call<? extends CompletionStage<T>, ?> call) {
    this.hedge = hedge;
    AttemptedEndpoints tried = AttemptedEndpoints.beforeFirstAttempt();
    this.call = () -> tried.call(call);
    this.begin = hedge.ticker().getAsLong();
  }

  CompletableFuture<T> start() {
    Attempt first = new Attempt();
    int number = enter(first);
    CompletionStage<T> stage = Calls.begin(() -> first.call(call));
    if (Calls.hasSucceeded(stage)) {
      observe();
      return stage.toCompletableFuture();
    }
    context = new CallContext();
    follow(number, first, stage);
    return this;
  }

  /** Returns the number of the next attempt, or 0 if no attempt is needed any more. */
  private int enter(Attempt attempt) {
    lock.lock();
    try {
      if (over) {
        return 0;
      }
      attempts.add(attempt);
      return ++begun;
    } finally {
      lock.unlock();
    }
  }

  private void follow(int number, Attempt attempt, CompletionStage<T> stage) {
    attempt(
        stage,
        (result, failure) -> {
          attempt.end();
          return failure == null ? won(number, result) : lost(failure);
        });
    planNext(number);
  }

  private void planNext(int number) {
    long delay = hedge.delayNanos();
    if (number >= hedge.maxAttempts() || delay < 0) {
      return;
    }
    lock.lock();
    try {
      if (!over) {
        timer = hedge.scheduler().schedule(this::attemptAgain, delay, TimeUnit.NANOSECONDS);
      }
    } catch (RuntimeException rejected) {
      timer = null; // the running attempt goes on alone
    } finally {
      lock.unlock();
    }
  }

  private void attemptAgain() {
    CallContext callers = context;
    if (isDone() || callers == null || !hedge.tryPay()) {
      return;
    }
    Attempt next = new Attempt();
    int number = enter(next);
    if (number == 0) {
      hedge.giveBack();
      return;
    }
    hedge.notifyListener(number, begin);
    follow(number, next, Calls.begin(() -> callers.call(() -> next.call(call))));
  }

  private boolean won(int number, @Nullable T result) {
    if (!isNew(result)) {
      return true; // Two attempts have shared one future, whose result already has an owner.
    }
    if (!endRace()) {
      return hedge.unclaimed().take(result);
    }
    observe();
    hedge.countWinner(number);
    return finish(result, null) || hedge.unclaimed().take(result);
  }

  private boolean isNew(@Nullable T result) {
    lock.lock();
    try {
      return results.add(result);
    } finally {
      lock.unlock();
    }
  }

  /** A failure is that of the call if no other attempt is running. */
  private boolean lost(Throwable failure) {
    boolean executed = FailureKind.of(failure).maybeExecuted();
    Throwable first;
    lock.lock();
    try {
      failed++;
      // The rejection of one attempt must not hide that another one was executed.
      if (firstFailure == null || (executed && !wasExecuted)) {
        wasExecuted = executed;
        firstFailure = failure;
      }
      if (over || failed < begun) {
        return false;
      }
      first = firstFailure;
    } finally {
      lock.unlock();
    }
    return endRace() && finish(null, first);
  }

  private void observe() {
    try {
      hedge.observe(hedge.ticker().getAsLong() - begin);
    } catch (RuntimeException brokenTicker) {
      return; // the result is more important than its latency
    }
  }

  /** Ends the race and stops the other attempts. Returns false if it was over. */
  private boolean endRace() {
    List<Attempt> losers;
    Future<?> pending;
    lock.lock();
    try {
      if (over) {
        return false;
      }
      over = true;
      losers = List.copyOf(attempts);
      pending = timer;
    } finally {
      lock.unlock();
    }
    if (pending != null) {
      pending.cancel(false);
    }
    losers.forEach(loser -> loser.stop(Outcome.NONE));
    leaveAttempts();
    return true;
  }

  @Override
  protected void onUnwanted() {
    if (endRace()) {
      observe();
      finish(null, new CallAbandonedException("the caller left before an attempt succeeded", null));
    }
  }
}
