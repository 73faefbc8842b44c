package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A guard that takes a permit for each call and returns it when the work has ended. */
public abstract class PermitGuard implements Guard {
  /** Acquires a permit, or throws a rejection. */
  protected abstract void acquire();

  /** Releases a permit. */
  protected void release() {}

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    acquire();
    long mark = AbandonedWork.mark();
    try {
      return Calls.make(call);
    } finally {
      if (AbandonedWork.isNone(mark)) {
        release();
      } else {
        AbandonedWork.after(mark, this::release);
      }
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    try {
      acquire();
    } catch (RuntimeException rejection) {
      return CompletableFuture.failedFuture(rejection);
    }
    CompletionStage<T> stage = Calls.begin(call);
    if (Calls.hasSucceeded(stage)) {
      release();
      return stage.toCompletableFuture();
    }
    return new GuardedFuture<T>() {
      @Override
      protected void onEnd() {
        release();
      }
    }.follow(stage);
  }
}
