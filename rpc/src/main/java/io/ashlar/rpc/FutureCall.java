package io.ashlar.rpc;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A call whose caller gets a future. The future is completed by the client's executor, because code
 * that depends on it may block.
 */
final class FutureCall extends ClientCall implements Runnable {
  private final Future future = new Future(this);
  private byte @Nullable [] result;
  private @Nullable Failure failure;

  FutureCall(
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    super(method, message, metadata, startNanos, deadlineNanos);
  }

  FutureCall(ClientCall first, TriedEndpoints tried, long startNanos) {
    super(first, tried, startNanos);
  }

  CompletableFuture<@Nullable Object> future() {
    return future;
  }

  @Override
  void succeed(ByteInput bytes) {
    ServedCall handler = parent();
    if (method().client().isNonBlocking()) {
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
    if (method().client().isNonBlocking()) {
      run();
    } else {
      runElsewhere();
    }
  }

  private void runElsewhere() {
    try {
      method().client().executor().execute(this);
    } catch (RejectedExecutionException e) {
      run(); // late is worse than in the wrong thread
    }
  }

  /** Completes the future, as a part of the handler that has made the call. */
  @Override
  public void run() {
    ServedCall handler = parent();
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
      future.fail(new RpcException(reason, this, false));
    }
  }

  private void complete(ByteInput bytes) {
    @Nullable Object value;
    try {
      value = method().readResult(this, bytes);
    } catch (RpcException e) {
      future.fail(e);
      return;
    }
    if (tried() == null) {
      method().client().attempts().onSuccess();
    }
    future.complete(value);
  }

  /**
   * The caller's future. If the caller completes it before the answer, for example by {@code
   * cancel} or {@code orTimeout}, the call is cancelled, also at the server.
   */
  private static final class Future extends CompletableFuture<@Nullable Object> {
    private final FutureCall call;

    Future(FutureCall call) {
      this.call = call;
    }

    void fail(RpcException failure) {
      call.method().conclude(call, failure, this);
    }

    /** Cancels the call, which has ended already if its answer has completed the future. */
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
