package io.ashlar.rpc.client;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Failure;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A call whose thread waits. The thread decodes the result itself, so that the connection's thread
 * has to do no more than wake it.
 */
final class BlockingCall extends ClientCall {
  private final Thread caller = Thread.currentThread();
  private @Nullable ByteInput result;
  private @Nullable Failure failure;

  /** Set after the result or the failure. */
  private volatile boolean done;

  BlockingCall(
      Router router,
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    super(router, method, message, metadata, startNanos, deadlineNanos, CallScope.current());
  }

  @Override
  void succeed(ByteInput bytes) {
    result = bytes;
    wake();
  }

  @Override
  void fail(Failure reason) {
    failure = reason;
    wake();
  }

  private void wake() {
    done = true;
    if (Thread.currentThread() != caller) {
      LockSupport.unpark(caller);
    }
  }

  /**
   * Waits for the end of the call. The caller's own clock decides when its deadline passes,
   * whatever the connection does.
   *
   * @return the result
   * @throws Throwable an {@link RpcException}, or an exception that the method declares
   */
  @Nullable Object await() throws Throwable {
    while (!done) {
      long left = nanosLeft();
      if (left <= 0) {
        abandon(timeOut());
      } else if (Thread.currentThread().isInterrupted()) {
        abandon(Failure.INTERRUPTED);
      } else {
        Blocking.parkNanos(this, left);
      }
    }
    Object value;
    try {
      if (result == null) {
        throw thrown(Objects.requireNonNull(failure), true);
      }
      value = readResult(result);
    } catch (Throwable e) {
      notifyInterceptors(e);
      throw e;
    }
    notifyInterceptors(null);
    return value;
  }
}
