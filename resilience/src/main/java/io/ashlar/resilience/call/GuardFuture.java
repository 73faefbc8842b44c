package io.ashlar.resilience.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future that guards return. It follows the stage of a call, which may be the future of the
 * next guard.
 *
 * <p>Results pass outward, and one signal passes inward: that the result is <em>unwanted</em>. The
 * signal starts when the caller completes or cancels this future, or when a time limit expires. It
 * completes no inner future. A guard that is waiting gives up when it gets the signal, and a guard
 * whose call is running keeps its permit until that call's stage completes.
 *
 * @param <T> the type of the result
 */
public class GuardFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private volatile @Nullable CompletionStage<?> inner;
  private volatile boolean unwanted;

  /** Whether the caller is completing this future, so that its guard no longer may. */
  private volatile boolean isTakenOver;

  /** Creates a future that follows nothing yet. */
  public GuardFuture() {}

  /** Returns a future with the result of a stage. */
  public static <T extends @Nullable Object> CompletableFuture<T> of(CompletionStage<T> stage) {
    return Calls.hasSucceeded(stage)
        ? stage.toCompletableFuture()
        : new GuardFuture<T>().follow(stage);
  }

  /** Returns a future with the result of a stage, which an observer gets before the caller does. */
  public static <T extends @Nullable Object> CompletableFuture<T> observing(
      CompletionStage<T> stage, Observation.Report observer) {
    if (Calls.hasSucceeded(stage)) {
      CompletableFuture<T> future = stage.toCompletableFuture();
      observer.accept(future.resultNow(), null);
      return future;
    }
    return new GuardFuture<T>() {
      @Override
      protected void onResult(@Nullable T result, @Nullable Throwable failure) {
        try {
          observer.accept(result, failure);
        } finally {
          deliver(result, failure);
        }
      }
    }.follow(stage);
  }

  /** Passes the outcome of a stage to {@link #onResult}, and returns this future. */
  public final GuardFuture<T> follow(CompletionStage<T> stage) {
    inner = stage;
    try {
      stage.handle((result, failure) -> {
        inner = null;
        onResult(result, failure == null ? null : Calls.cause(failure));
        return true;
      });
    } catch (RuntimeException brokenStage) {
      onResult(null, brokenStage);
    }
    if (unwanted) {
      abandon(stage);
    }
    return this;
  }

  /** Called when the stage that this future follows has completed. */
  protected void onResult(@Nullable T result, @Nullable Throwable failure) {
    deliver(result, failure);
  }

  /** Called, perhaps more than once, when the result is unwanted. */
  protected void onUnwanted() {}

  /** Returns whether the result is unwanted. */
  protected final boolean isUnwanted() {
    return unwanted;
  }

  /** Completes this future on behalf of its guard. */
  @SuppressWarnings("NullAway") // a result is null only where T allows it
  protected final void deliver(@Nullable T result, @Nullable Throwable failure) {
    if (isTakenOver) {
      return;
    }
    if (failure == null) {
      super.complete(result);
    } else {
      super.completeExceptionally(failure);
    }
  }

  /** Signals that the result of a stage is unwanted, if the stage is the future of a guard. */
  public static void abandon(CompletionStage<?> stage) {
    // Mark all futures before notifying any. Otherwise a permit that one attempt releases could
    // start another attempt that is not yet marked as unwanted.
    List<GuardFuture<?>> futures = new ArrayList<>();
    markUnwanted(stage, futures);
    futures.forEach(GuardFuture::onUnwanted);
  }

  private static void markUnwanted(CompletionStage<?> stage, List<GuardFuture<?>> marked) {
    if (stage instanceof GuardFuture<?> future) {
      future.unwanted = true;
      marked.add(future);
      future.followed().forEach(next -> markUnwanted(next, marked));
    }
  }

  /** Returns the stages on which this future depends. */
  protected List<? extends CompletionStage<?>> followed() {
    CompletionStage<?> stage = inner;
    return stage == null ? List.of() : List.of(stage);
  }

  /**
   * Completes this future on behalf of the caller. The result is marked as unwanted first, which
   * stops the work, because completion runs the caller's callbacks, and those may be slow.
   */
  private boolean takeOver(BooleanSupplier completion) {
    if (isDone()) {
      return false;
    }
    isTakenOver = true;
    try {
      abandon(this);
    } catch (RuntimeException | Error brokenCancellation) {
      boolean _ = completion.getAsBoolean();
      throw brokenCancellation;
    }
    return completion.getAsBoolean();
  }

  @Override
  public final boolean complete(T value) {
    return takeOver(() -> super.complete(value));
  }

  @Override
  public final boolean completeExceptionally(Throwable failure) {
    Objects.requireNonNull(failure, "failure");
    return takeOver(() -> super.completeExceptionally(failure));
  }

  @Override
  public final boolean cancel(boolean mayInterruptIfRunning) {
    return (!isDone() && completeExceptionally(new CancellationException())) || isCancelled();
  }

  @Override
  public final CompletableFuture<T> completeAsync(Supplier<? extends T> value, Executor executor) {
    executor.execute(() -> {
      try {
        complete(value.get());
      } catch (Throwable failure) {
        completeExceptionally(failure);
      }
    });
    return this;
  }
}
