package io.ashlar.resilience.call;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Two guards around a call. */
public class NestedGuards implements Guard {
  private final Guard outer;
  private final Guard inner;

  /** Nests two guards, without asking the outer one whether that can work. */
  public NestedGuards(Guard outer, Guard inner) {
    this.outer = outer;
    this.inner = Objects.requireNonNull(inner, "inner");
  }

  /** Returns whether a guard, or any of the guards nested in it, is of the given type. */
  public static boolean contains(Guard guard, Class<? extends Guard> type) {
    return guard instanceof NestedGuards nested
        ? contains(nested.outer, type) || contains(nested.inner, type)
        : type.isInstance(guard);
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    return outer.call(() -> inner.call(call));
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    return outer.callAsync(() -> inner.callAsync(call));
  }

  /** Nests from the inside, so that each guard sees all the guards within it. */
  @Override
  public final Guard around(Guard next) {
    return outer.around(inner.around(next));
  }

  @Override
  public final String toString() {
    return outer + " around " + inner;
  }
}
