package io.ashlar.rpc.client;

import io.ashlar.rpc.call.Failure;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The caller's future. If the caller completes it before the response, for example by {@code
 * cancel} or {@code orTimeout}, the call is cancelled, also at the server.
 */
final class CallFuture extends CompletableFuture<@Nullable Object> {
  private final ClientCall call;

  CallFuture(ClientCall call) {
    this.call = call;
  }

  /**
   * Cancels the call if the future was just completed. If the response completed the future, the
   * call has already ended and this does nothing.
   */
  private boolean abandon(boolean completed) {
    if (completed) {
      call.abandon(Failure.ABANDONED);
    }
    return completed;
  }

  @Override
  public boolean complete(@Nullable Object value) {
    return abandon(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return abandon(super.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return abandon(super.cancel(mayInterruptIfRunning));
  }

  /** Returns a plain future, so that completing a dependent future does not cancel the call. */
  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new CompletableFuture<>();
  }
}
