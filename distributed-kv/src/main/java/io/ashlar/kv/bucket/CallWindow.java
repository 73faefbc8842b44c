package io.ashlar.kv.bucket;

import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.node.KvRuntime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs many calls of one thread, a bounded number at a time. A call that is rejected as overloaded
 * had no effect, so it is retried, and the window shrinks. Not thread-safe.
 */
final class CallWindow implements AutoCloseable {
  private static final int MAX_CALLS = 256;

  private record Call<T extends @Nullable Object>(
      Supplier<? extends Operation<T>> factory,
      Consumer<T> onResult,
      Runnable onWithheld,
      Operation<T> operation) {}

  private final KvRuntime runtime;
  private final CompoundCall compound;
  private final Deque<Call<?>> calls = new ArrayDeque<>();
  private final int maxCalls;
  private int limit;

  /** Creates a window for the steps of a compound call. */
  CallWindow(KvRuntime runtime, CompoundCall compound) {
    this(runtime, compound, MAX_CALLS);
  }

  /** Creates a smaller window, for steps that each reserve much memory. */
  CallWindow(KvRuntime runtime, CompoundCall compound, int maxCalls) {
    this.maxCalls = maxCalls;
    this.limit = maxCalls;
    this.runtime = runtime;
    this.compound = compound;
  }

  /**
   * Begins a call, after a wait if the window is full. Results are passed on in the order of the
   * calls.
   */
  <T extends @Nullable Object> void add(
      Supplier<? extends Operation<T>> factory, Consumer<T> onResult) {
    add(factory, onResult, /* onWithheld= */ () -> {});
  }

  /**
   * Begins a call that may be {@linkplain Operation#isWithheld withheld}, and then has no result.
   */
  <T extends @Nullable Object> void add(
      Supplier<? extends Operation<T>> factory, Consumer<T> onResult, Runnable onWithheld) {
    while (calls.size() >= limit) {
      finishOldest();
    }
    Operation<T> operation = runtime.beginAwaited(compound.step(factory.get()));
    calls.add(new Call<>(factory, onResult, onWithheld, operation));
    if (operation.future.isCompletedExceptionally()) {
      limit = Math.max(1, calls.size() / 2);
    }
  }

  private void finishOldest() {
    try {
      finish(calls.remove());
    } catch (RuntimeException e) {
      calls.clear(); // The remaining calls still run to their end, but are not awaited.
      throw e;
    }
  }

  private <T extends @Nullable Object> void finish(Call<T> call) {
    long start = runtime.settings.ticker().getAsLong();
    for (Operation<T> attempt = call.operation;
        ;
        attempt = runtime.beginAwaited(compound.step(call.factory.get()))) {
      T result;
      try {
        result = runtime.await(attempt);
      } catch (OverloadedException e) {
        if (runtime.settings.ticker().getAsLong() - start > runtime.settings.timeout().toNanos()) {
          throw e;
        }
        limit = Math.max(1, limit / 2);
        runtime.backOff();
        continue;
      }
      limit = Math.min(maxCalls, limit + 1);
      if (attempt.isWithheld()) {
        call.onWithheld.run();
      } else {
        call.onResult.accept(result);
      }
      return;
    }
  }

  /** Waits for all calls. */
  @Override
  public void close() {
    while (!calls.isEmpty()) {
      finishOldest();
    }
  }
}
