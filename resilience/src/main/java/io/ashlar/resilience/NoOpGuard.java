package io.ashlar.resilience;

import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardFuture;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The guard that makes every call. */
final class NoOpGuard implements Guard {
  static final NoOpGuard INSTANCE = new NoOpGuard();

  private NoOpGuard() {}

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    return Calls.make(Objects.requireNonNull(call, "call"));
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    return GuardFuture.of(Calls.<T>begin(Objects.requireNonNull(call, "call")));
  }

  @Override
  public String toString() {
    return "Guard[none]";
  }
}
