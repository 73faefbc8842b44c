package io.ashlar.resilience;

import io.ashlar.resilience.call.NestedGuards;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A policy around a call: it may reject, delay, retry or abandon the call.
 *
 * <pre>{@code
 * Guard guard = CircuitBreaker.ofDefaults("stock");
 * int left = guard.call(() -> stock.read(item)); // throws what read throws
 * }</pre>
 *
 * <p>Every mechanism of this module is a guard, and so is a {@code Pipeline} of several. Code that
 * makes calls depends on this interface; tests pass {@link #none()} or a spy of it. (A plain mock
 * never makes the call.)
 *
 * <h2>Exceptions</h2>
 *
 * The compiler infers the exception type from the lambda. A call without checked exceptions needs
 * no {@code try}. Existing objects are passed as {@code supplier::get} or {@code callable::call}.
 *
 * <h2>Asynchronous calls</h2>
 *
 * The future that {@link #callAsync} returns belongs to the caller. The stage of the call itself is
 * neither completed nor cancelled, because other callers may share it. Completing the future early,
 * for example with {@link CompletableFuture#completeOnTimeout}, stops further retries and removes
 * the call from any queue. Guards record the outcome when it is known, and release their permits
 * when the work has ended. If cancelling the client's future stops the work, use {@link
 * Call#cancellable}.
 *
 * <p>Cancellation passes inward through the futures of guards, but not through derived stages such
 * as {@code thenApply}. A guard's future must have only one consumer: to share it, share a {@link
 * CompletableFuture#copy copy}.
 *
 * <p>Implementations are thread-safe.
 */
public interface Guard {
  /**
   * Makes a call and returns its result.
   *
   * @param call the call; its result must not be a stage, see {@link #callAsync}
   * @param <T> the type of the result
   * @param <X> the type of the call's checked exceptions
   * @return the result of the call
   * @throws X if the call throws it; never wrapped
   * @throws CallRejectedException if the call was not made
   * @throws CallAbandonedException if the caller was interrupted, in which case the interrupt flag
   *     stays set, or if the caller's deadline passed during the call
   */
  <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X;

  /**
   * Starts a call that returns a stage. Every failure, including a rejection, fails the future.
   *
   * @param call starts the call
   * @param <T> the type of the result
   * @return a future of the result
   */
  <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call);

  /**
   * Runs an action that has no result.
   *
   * @param action the action
   * @param <X> the type of the action's checked exceptions
   * @throws X if the action throws it; never wrapped
   * @throws CallRejectedException if the action was not run
   * @throws CallAbandonedException if the caller was interrupted, or its deadline passed
   */
  @SuppressWarnings("NullAway") // the type argument allows null
  default <X extends Exception> void run(Action<X> action) throws X {
    Objects.requireNonNull(action, "action");
    this.<@Nullable Object, X>call(() -> {
      action.run();
      return null;
    });
  }

  /**
   * {@return a guard that applies this guard first and then another one}
   *
   * @param inner the guard nearer to the call
   * @throws IllegalArgumentException if this order cannot work; the message names the right one
   */
  default Guard around(Guard inner) {
    return new NestedGuards(this, inner);
  }

  /**
   * Returns a guard that makes every call, for tests and as a default.
   *
   * @return the same guard each time
   */
  static Guard none() {
    return NoOpGuard.INSTANCE;
  }
}
