package io.ashlar.resilience.call;

import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The future of a call that is made several times. Its work has ended once every attempt has ended.
 *
 * @param <T> the type of the result
 */
public abstract class AttemptsFuture<T extends @Nullable Object> extends CallFuture<T> {
  /** Attempts whose work has not ended, and one more until there is a result. */
  private final AtomicInteger open = new AtomicInteger(1);

  private final AtomicBoolean finished = new AtomicBoolean();
  private final Queue<GuardedFuture<T>> attempts = new ConcurrentLinkedQueue<>();

  /** Creates a future without attempts. */
  protected AttemptsFuture() {}

  /** Receives the result of an attempt, and returns whether a result was used. */
  @FunctionalInterface
  protected interface ResultHandler<T extends @Nullable Object> {
    /** Called once. */
    boolean take(@Nullable T result, @Nullable Throwable failure);
  }

  /** Adds an attempt that has begun. */
  protected final void attempt(CompletionStage<T> stage, ResultHandler<T> handler) {
    open.incrementAndGet();
    GuardedFuture<T> attempt =
        new GuardedFuture<>() {
          @Override
          protected void onEnd() {
            attempts.remove(this);
            endOne();
          }

          @Override
          protected boolean give(@Nullable T result, @Nullable Throwable failure, boolean ended) {
            return handler.take(result, failure);
          }
        };
    attempts.add(attempt);
    var unused = attempt.follow(stage);
    if (finished.get()) {
      attempt.cancel(false);
    }
  }

  private void endOne() {
    if (open.decrementAndGet() == 0) {
      end();
    }
  }

  /** Gives the result. Returns whether a result has reached a caller. */
  protected final boolean finish(@Nullable T result, @Nullable Throwable failure) {
    return finished.compareAndSet(false, true)
        && deliver(result, failure, open.decrementAndGet() == 0);
  }

  /** Stops the guards inside, whose results are unwanted. */
  protected final void leaveAttempts() {
    for (GuardedFuture<T> attempt : attempts) {
      attempt.cancel(false);
    }
  }

  @Override
  protected void onUnwanted() {
    leaveAttempts();
  }
}
