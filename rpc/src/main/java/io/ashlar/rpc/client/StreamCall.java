package io.ashlar.rpc.client;

import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Format;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.ThreadContext;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.stream.BufferQuota;
import io.ashlar.rpc.stream.Duplex;
import io.ashlar.rpc.stream.Inbound;
import io.ashlar.rpc.stream.Outbound;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A call with a stream in one or both directions.
 *
 * <p>Its deadline bounds only the wait for a connection; then the idle timeout applies. It is never
 * retried or hedged once it was sent, because only the application knows where to resume.
 */
final class StreamCall extends ClientCall implements Inbound.Receiver {
  private final Duplex duplex = new Duplex(BufferQuota.UNLIMITED);
  private final Transport transport;
  private final Executor tasks;
  private final @Nullable Inbound results;
  private final @Nullable Outbound source;

  /** The result, unless that is a stream. */
  private final CallFuture future = new CallFuture(this);

  /**
   * An invocation of a proxy.
   *
   * @param message the arguments without the stream
   */
  record Invocation(
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      @Nullable CallScope parent,
      ThreadContext context) {}

  StreamCall(
      Router router,
      Transport transport,
      Executor executor,
      Invocation invocation,
      int maxMessageBytes,
      long startNanos,
      long deadlineNanos) {
    super(
        router,
        invocation.method,
        invocation.message,
        invocation.metadata,
        startNanos,
        deadlineNanos,
        invocation.parent);
    this.transport = transport;
    CallScope handler = invocation.parent;
    ThreadContext context = invocation.context;
    this.tasks =
        task ->
            executor.execute(
                () -> context.run(handler == null ? task : () -> handler.resume(task)));
    Format<Object> streamed = method().formats().streamed();
    this.source = streamed == null ? null : duplex.send(streamed, tasks, this::onSourceEnd);
    this.results =
        method().signature().resultStream() == null
            ? null
            : duplex.receive(this, maxMessageBytes, StatusCode.INTERNAL);
  }

  @Override
  Duplex duplex() {
    return duplex;
  }

  /** Begins to send the argument that is a stream, if there is one. */
  void startSource(@Nullable CloseableIterator<?> argument) {
    if (source != null) {
      source.start(argument);
    }
  }

  private void onSourceEnd(@Nullable Throwable failure) {
    if (failure == null) {
      duplex.writeEnd();
    } else {
      abandon(
          Failure.of(
              StatusCode.CANCELLED, "the stream of the caller has failed: " + failure, failure));
    }
  }

  CloseableIterator<Object> iterator() {
    return Objects.requireNonNull(results).asIterator();
  }

  CompletableFuture<@Nullable Object> future() {
    return future;
  }

  /** Waits for a result that is not a stream, within the current deadline if there is one. */
  @Nullable Object await() throws Throwable {
    Deadline deadline = Deadline.current();
    try {
      return deadline == null ? Blocking.get(future) : Blocking.get(future, deadline.leftNanos());
    } catch (ExecutionException e) {
      throw Objects.requireNonNull(e.getCause());
    } catch (TimeoutException e) {
      throw giveUp(Failure.NO_RESPONSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw giveUp(Failure.INTERRUPTED);
    }
  }

  private RpcException giveUp(Failure reason) {
    abandon(reason);
    return exception(reason, true);
  }

  @Override
  void succeed(ByteInput bytes) {
    cancelSource();
    if (results == null) {
      execute(() -> complete(bytes));
    } else {
      notifyInterceptors(null);
      results.end(null);
    }
  }

  private void complete(ByteInput bytes) {
    try {
      Object value = readResult(bytes);
      notifyInterceptors(null);
      future.complete(value);
    } catch (RpcException e) {
      completeExceptionally(e);
    }
  }

  @Override
  void fail(Failure failure) {
    cancelSource();
    if (results == null) {
      execute(() -> completeExceptionally(thrown(failure, !method().isAsync())));
    } else {
      notifyInterceptors(exception(failure, false));
      results.end(failure);
    }
  }

  private void completeExceptionally(Throwable failure) {
    notifyInterceptors(failure);
    future.completeExceptionally(failure);
  }

  private void cancelSource() {
    if (source != null) {
      source.cancel();
    }
  }

  private void execute(Runnable task) {
    try {
      tasks.execute(task);
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /**
   * Returns the declared exception only if it is unchecked, because an iterator cannot throw a
   * checked exception.
   */
  @Override
  public Throwable exceptionOf(Failure failure, long messages) {
    RpcException general = exception(failure, true, messages);
    Throwable declared = method().formats().exceptionOf(failure, general);
    return declared instanceof RuntimeException ? declared : general;
  }

  @Override
  public void onCancelled() {
    abandon(Failure.ABANDONED);
  }

  @Override
  public void onMalformed(Failure failure) {
    abandon(failure);
  }

  @Override
  public boolean mayBlock() {
    return !transport.isTransportThread();
  }
}
