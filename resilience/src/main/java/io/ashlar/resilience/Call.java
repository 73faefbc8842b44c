package io.ashlar.resilience;

import io.ashlar.resilience.call.CancellingFuture;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An operation that runs under the protection of a {@link Guard}.
 *
 * <p>{@link InterruptedException} is declared separately, so that {@code X} is {@code IOException}
 * for {@code () -> client.send(request, handler)}.
 *
 * @param <T> the type of the result
 * @param <X> the type of the checked exceptions
 */
@FunctionalInterface
public interface Call<T extends @Nullable Object, X extends Exception> extends Callable<T> {
  /**
   * Makes the call.
   *
   * @return the result
   * @throws X if the call fails
   * @throws InterruptedException if the thread is interrupted; guards turn it into a {@link
   *     CallAbandonedException}
   */
  @Override
  T call() throws X, InterruptedException;

  /**
   * Marks an asynchronous call whose work stops when its future is cancelled. The guards around it
   * cancel that future when no caller waits for the result any more.
   *
   * <pre>{@code
   * guard.callAsync(Call.cancellable(() -> client.sendAsync(request, handler)));
   * }</pre>
   *
   * <p>If the call returns the future of another guard or of a load balancer, the future of the
   * call inside it is cancelled too.
   *
   * <p>The future is cancelled before the caller learns of a timeout, so its callbacks must be
   * quick.
   *
   * <p>Do not use it for futures that several callers share: one caller that gives up would cancel
   * the call for all the others.
   *
   * @param call starts the call
   * @param <T> the type of the result
   * @param <X> the type of the checked exceptions
   * @return a call for {@link Guard#callAsync}
   */
  static <T extends @Nullable Object, X extends Exception> Call<CompletionStage<T>, X> cancellable(
      Call<? extends CompletionStage<T>, X> call) {
    Objects.requireNonNull(call, "call");
    return () -> CancellingFuture.cancelling(call.call());
  }
}
