package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A guard that takes a permit for each call, and never returns it. */
public abstract class PermitGuard implements Guard {
  /** Acquires a permit, or throws a rejection. */
  protected abstract void acquire();

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    acquire();
    return Calls.make(call);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    return GuardFuture.of(
        Calls.<T>begin(() -> {
          acquire();
          return call.call();
        }));
  }
}
