package io.ashlar.resilience.call;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The future of a guard that makes one call. It follows the call's stage, or the future of the next
 * guard, and neither completes nor cancels it.
 *
 * <p>Subclasses record the outcome in {@link #onResult} and return permits in {@link #onEnd}. Both
 * run before the caller can see the result.
 *
 * @param <T> the type of the result
 */
public class GuardedFuture<T extends @Nullable Object> extends CallFuture<T>
    implements CallFuture.Watcher<T> {
  private static final VarHandle INNER;

  static {
    try {
      INNER = MethodHandles.lookup().findVarHandle(GuardedFuture.class, "inner", CallFuture.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** The future of the next guard, as long as its result is wanted. */
  private volatile @Nullable CallFuture<?> inner;

  private volatile boolean unwanted;

  /**
   * Whether another guard waits for the end of the shared work. Written before this one watches.
   */
  private boolean endsWithResult;

  /** Creates a future that follows nothing yet. */
  public GuardedFuture() {}

  /** Called once with the outcome of the call. */
  protected void onResult(@Nullable Object result, @Nullable Throwable failure) {}

  /** Called once when the work has ended. */
  protected void onEnd() {}

  /** Follows a stage, and returns this. */
  @SuppressWarnings("unchecked")
  public final GuardedFuture<T> follow(CompletionStage<T> stage) {
    if (stage instanceof CallFuture<?> guarded) {
      endsWithResult = !guarded.tryOwnWork();
      ((CallFuture<T>) guarded).watch(this, !endsWithResult);
      inner = guarded;
      if (unwanted) {
        leaveInner();
      }
      return this;
    }
    CallFuture<?> source = stage instanceof CallFuture.Dependent<?> next ? next.source : null;
    try {
      stage.handle((result, failure) -> {
        Throwable cause = Calls.cause(failure);
        if (source == null || source.hasEnded() || !source.tryOwnWork()) {
          onDelivery(result, cause, true);
        } else {
          onDelivery(result, cause, false);
          source.whenEnded(this::ended);
        }
        return true;
      });
    } catch (RuntimeException brokenStage) {
      onDelivery(null, brokenStage, true);
    }
    return this;
  }

  @Override
  public final boolean onDelivery(
      @Nullable T result, @Nullable Throwable failure, boolean workEnded) {
    boolean ended = workEnded || endsWithResult;
    boolean claimed;
    try {
      onResult(result, failure);
      if (ended) {
        onEnd();
      }
    } finally { // also if a permit was returned twice, by another caller
      claimed = give(result, failure, ended);
      if (ended) {
        end();
      }
    }
    return claimed;
  }

  /** Passes the result on. */
  protected boolean give(@Nullable T result, @Nullable Throwable failure, boolean ended) {
    return deliver(result, failure, ended);
  }

  @Override
  public final void ended() {
    if (endsWithResult) {
      return;
    }
    try {
      onEnd();
    } finally {
      end();
    }
  }

  /** Stops the guards inside, whose result is unwanted. */
  @Override
  protected void onUnwanted() {
    unwanted = true;
    leaveInner();
  }

  private void leaveInner() {
    CallFuture<?> guarded = (CallFuture<?>) INNER.getAndSet(this, null);
    if (guarded != null) {
      guarded.leave();
    }
  }
}
