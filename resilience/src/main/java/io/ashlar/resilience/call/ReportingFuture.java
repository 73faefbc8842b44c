package io.ashlar.resilience.call;

import io.ashlar.resilience.Outcome;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The future of a guard that tracks the health of a service. It reports one outcome: the call's
 * own, or a timeout as soon as a time limiter around the guard expires. A stage that never
 * completes is therefore still noticed.
 *
 * @param <T> the type of the result
 */
public abstract class ReportingFuture<T extends @Nullable Object> extends GuardedFuture<T> {
  private final @Nullable Attempt attempt = Attempt.current();
  private final AtomicBoolean reported = new AtomicBoolean();

  @SuppressWarnings("UnnecessaryLambda") // removed by identity
  private final Runnable timeoutListener = () -> onResult(null, null);

  /** Creates a future within the attempt of the current thread. */
  protected ReportingFuture() {}

  /** Returns the attempt in which this future was created. */
  protected final @Nullable Attempt attempt() {
    return attempt;
  }

  /** Called once. After a timeout, the result and the failure can both be null. */
  protected abstract void report(
      Outcome outcome, @Nullable Object result, @Nullable Throwable failure);

  /** Follows a stage and the enclosing time limits, and returns this. */
  public final GuardedFuture<T> observe(CompletionStage<T> stage) {
    if (attempt != null) {
      attempt.onTimeout(timeoutListener);
    }
    return follow(stage);
  }

  @Override
  protected final void onResult(@Nullable Object result, @Nullable Throwable failure) {
    if (reported.compareAndSet(false, true)) {
      if (attempt != null) {
        attempt.removeTimeoutListener(timeoutListener);
      }
      report(Attempt.outcome(attempt, failure), result, failure);
    }
  }
}
