package io.ashlar.rpc.client;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Failure;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call whose caller gets a future. The future is completed by the client's executor, because code
 * that depends on it may block.
 *
 * <p>For a blocking method, the future's value is a {@link Supplier}, so that the waiting thread
 * decodes the result.
 */
final class FutureCall extends ClientCall implements Runnable {
  private final FurtherAttempts attempts;
  private final Future future = new Future(this);

  /** Null for a first attempt that is made without the guards. */
  private final @Nullable InterceptedCall intercepted;

  private byte @Nullable [] result;
  private @Nullable Failure failure;

  FutureCall(
      Router router,
      FurtherAttempts attempts,
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    super(router, method, message, metadata, startNanos, deadlineNanos);
    this.attempts = attempts;
    this.intercepted = null;
  }

  FutureCall(
      FurtherAttempts attempts,
      ClientCall first,
      InterceptedCall intercepted,
      TriedEndpoints tried,
      long startNanos) {
    super(first, intercepted, tried, startNanos);
    this.intercepted = intercepted;
    this.attempts = attempts;
  }

  CompletableFuture<@Nullable Object> future() {
    return future;
  }

  @Override
  void succeed(ByteInput bytes) {
    CallScope handler = parent();
    if (method().callbacks() == null) {
      if (handler == null) {
        complete(bytes);
      } else {
        handler.resume(() -> complete(bytes));
      }
    } else {
      int start = bytes.position();
      result = Arrays.copyOfRange(bytes.array(), start, start + bytes.remaining());
      runElsewhere();
    }
  }

  @Override
  void fail(Failure reason) {
    failure = reason;
    if (method().callbacks() == null) {
      run();
    } else {
      runElsewhere();
    }
  }

  private void runElsewhere() {
    try {
      Objects.requireNonNull(method().callbacks()).execute(this);
    } catch (RejectedExecutionException e) {
      run(); // late is worse than in the wrong thread
    }
  }

  /** Completes the future, as a part of the handler that has made the call. */
  @Override
  public void run() {
    CallScope handler = parent();
    if (handler == null) {
      conclude();
    } else {
      handler.resume(this::conclude);
    }
  }

  private void conclude() {
    byte[] bytes = result;
    Failure reason = failure;
    if (bytes != null) {
      complete(new ByteInput(bytes, 0, bytes.length));
    } else if (reason != null) {
      failOrRetry(thrown(reason, !method().isAsync()));
    }
  }

  private void complete(ByteInput bytes) {
    @Nullable Object value;
    try {
      value = method().isAsync() ? readResult(bytes) : readLater(bytes);
    } catch (RpcException e) {
      failOrRetry(e);
      return;
    }
    if (intercepted == null) {
      attempts.onSuccess();
    } else {
      intercepted.end(null, responseMetadata);
    }
    future.complete(value);
  }

  private Supplier<@Nullable Object> readLater(ByteInput bytes) {
    int start = bytes.position();
    byte[] copy = Arrays.copyOfRange(bytes.array(), start, start + bytes.remaining());
    return () -> readResult(new ByteInput(copy, 0, copy.length));
  }

  /** Retries a first attempt. Later ones report to the retry that has made them. */
  private void failOrRetry(Throwable exception) {
    if (intercepted == null) {
      attempts.retry(this, exception, future);
    } else {
      intercepted.end(exception, responseMetadata);
      future.completeExceptionally(exception);
    }
  }

  /**
   * The caller's future. If the caller completes it before the response, for example by {@code
   * cancel} or {@code orTimeout}, the call is cancelled, also at the server.
   */
  private static final class Future extends CompletableFuture<@Nullable Object> {
    private final FutureCall call;

    Future(FutureCall call) {
      this.call = call;
    }

    /** Cancels the call, which has ended already if its response has completed the future. */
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

    /** Futures that depend on this one are ordinary. */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new CompletableFuture<>();
    }
  }
}
