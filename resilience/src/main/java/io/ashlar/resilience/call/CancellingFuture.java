package io.ashlar.resilience.call;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The future of a call whose work stops when its stage is cancelled.
 *
 * @param <T> the type of the result
 */
public final class CancellingFuture<T extends @Nullable Object> extends GuardFuture<T> {
  private final CompletionStage<T> stage;

  private CancellingFuture(CompletionStage<T> stage) {
    this.stage = stage;
  }

  /** Returns a future that cancels a stage when its result is unwanted. */
  public static <T extends @Nullable Object> CompletionStage<T> cancelling(
      CompletionStage<T> stage) {
    return Calls.hasSucceeded(stage) ? stage : new CancellingFuture<>(stage).follow(stage);
  }

  @Override
  protected void onUnwanted() {
    cancel(stage);
  }

  /**
   * Cancels a stage. A {@link GuardFuture} does no work itself, so the stages that it follows are
   * cancelled too.
   */
  private static void cancel(CompletionStage<?> stage) {
    if (stage instanceof GuardFuture<?> follower) {
      follower.followed().forEach(CancellingFuture::cancel);
    }
    try {
      stage.toCompletableFuture().cancel(true);
    } catch (UnsupportedOperationException cannotBeCancelled) {
      // The work goes on, as that of any other stage does.
    }
  }
}
