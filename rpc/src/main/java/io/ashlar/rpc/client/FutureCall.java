package io.ashlar.rpc.client;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.resilience.concurrent.ThreadContext;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Failure;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call whose caller gets a future. The future is completed in the caller's thread context. The
 * client's executor completes it, because code that depends on it may block.
 *
 * <p>For a blocking method, the future's value is a {@link Supplier}, so that the waiting thread
 * decodes the result.
 */
final class FutureCall extends ClientCall implements Runnable {
  private final Attempts attempts;
  private final CallFuture future = new CallFuture(this);
  private final ThreadContext context;

  private @Nullable ByteInput result;
  private @Nullable Failure failure;

  FutureCall(
      Router router,
      Attempts attempts,
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    super(router, method, message, metadata, startNanos, deadlineNanos, CallScope.current());
    this.attempts = attempts;
    this.context = ThreadContext.captureIfPresent();
  }

  /** Creates an attempt for a retry or a hedge. */
  FutureCall(
      Attempts attempts,
      ClientCall first,
      InterceptedCall intercepted,
      TriedEndpoints tried,
      long startNanos) {
    super(first, intercepted, tried, startNanos);
    this.attempts = attempts;
    this.context = first instanceof FutureCall call ? call.context : ThreadContext.NONE;
  }

  CompletableFuture<@Nullable Object> future() {
    return future;
  }

  @Override
  boolean readsInPlace() {
    return method().isAsync() && method().callbacks() == null;
  }

  @Override
  void succeed(ByteInput bytes) {
    result = bytes;
    runIn(method().handOff());
  }

  @Override
  void fail(Failure reason) {
    failure = reason;
    runIn(method().callbacks());
  }

  private void runIn(@Nullable Executor executor) {
    if (executor == null) {
      run();
      return;
    }
    try {
      executor.execute(this);
    } catch (RejectedExecutionException e) {
      run(); // The future must complete, even if in the wrong thread.
    }
  }

  /** Completes the future, as a part of the handler that has made the call. */
  @Override
  public void run() {
    CallScope handler = parent();
    context.run(handler == null ? this::conclude : () -> handler.resume(this::conclude));
  }

  private void conclude() {
    ByteInput bytes = result;
    result = null;
    if (bytes == null) {
      failOrRetry(thrown(Objects.requireNonNull(failure), !method().isAsync()));
      return;
    }
    @Nullable Object value;
    try {
      value =
          method().isAsync()
              ? readResult(bytes)
              : (Supplier<@Nullable Object>) () -> readResult(bytes);
    } catch (RpcException e) {
      failOrRetry(e);
      return;
    }
    notifyInterceptors(null);
    if (tried() == null) {
      attempts.onSuccess();
    }
    future.complete(value);
  }

  /**
   * Retries a first attempt. A later attempt only fails its future, which the running retry
   * observes.
   */
  private void failOrRetry(Throwable exception) {
    notifyInterceptors(exception);
    if (tried() == null) {
      attempts.retry(this, exception, future);
    } else {
      future.completeExceptionally(exception);
    }
  }
}
