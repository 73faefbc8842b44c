package io.ashlar.rpc.server;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.resilience.concurrent.ThreadContext;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.call.StreamType;
import io.ashlar.rpc.stream.Duplex;
import io.ashlar.rpc.stream.Inbound;
import io.ashlar.rpc.stream.Outbound;
import io.ashlar.rpc.stream.PushQueue;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A call with a stream in one or both directions.
 *
 * <p>It counts against {@code maxStreams} until its stream has ended. It returns a load shedder's
 * permit when the handler returns, or as soon as the handler starts if it reads a stream, because
 * waiting for a peer is not load.
 */
public final class ServedStream extends ServedCall implements Inbound.Receiver {
  private static final Failure STALLED =
      Failure.of(
          StatusCode.RESOURCE_EXHAUSTED,
          "the subscriber reads too slowly, and other events need the memory (maxBufferedBytes) of the server",
          null);

  private static final Failure SERVER_CLOSING =
      Failure.of(StatusCode.UNAVAILABLE, "the server is shutting down; subscribe again", null);

  private final Duplex duplex;
  private final AtomicInteger openStreams;
  private final Handlers handlers;
  private final Executor executor;
  private final Executor connectionExecutor;

  private final @Nullable StreamType parameter;
  private final @Nullable Inbound requests;
  private final @Nullable Outbound results;
  private final Decoder<Object> messages;

  /** The handler's thread context, including anything that the interceptors have set. */
  private volatile ThreadContext context = ThreadContext.NONE;

  /** Why a message of the caller was rejected, or null. */
  private volatile @Nullable Failure malformedMessage;

  /** Confined to the connection's thread. */
  private boolean hasClosedStreams;

  /**
   * Creates a call.
   *
   * @param messages reads the messages of the caller's version
   */
  public ServedStream(
      Origin origin,
      Handlers handlers,
      Target target,
      int stream,
      Decoder<Object> messages,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    super(origin, handlers, target, stream, metadata, startNanos, deadlineNanos);
    this.handlers = handlers;
    this.openStreams = target.method().openStreams;
    this.connectionExecutor = origin.executor();
    this.executor = handlers.executorOr(connectionExecutor);
    this.duplex = new Duplex(memory());
    memory().onStall(origin.executor(), () -> abort(STALLED));
    this.messages = messages;
    MethodSignature signature = target.method().signature();
    this.parameter = signature.parameterStream();
    this.requests =
        parameter == null
            ? null
            : duplex.receive(
                this, handlers.settings().maxMessageBytes(), StatusCode.INVALID_ARGUMENT);
    this.results =
        signature.resultStream() == null
            ? null
            : duplex.send(
                Objects.requireNonNull(target.formats().result()),
                this::execute,
                this::onSourceEnd);
  }

  /**
   * Begins to exchange frames. The client reports an idle stream; the server waits twice as long,
   * in case the client is gone.
   */
  public void open(Duplex.Route route, int credit, long idleNanos) {
    openStreams.incrementAndGet();
    duplex.open(route, credit, 2 * idleNanos, () -> abort(Failure.idle(idleNanos)));
  }

  @Override
  boolean isStreaming() {
    return true;
  }

  /** Handles a frame of one of the streams. Called by the connection's thread. */
  public void onFrame(int type, ByteInput body) throws ProtocolException {
    if (type == FrameLayout.CREDIT) {
      duplex.onCredit(body);
    } else if (type == FrameLayout.MESSAGES) {
      duplex.onMessages(body, messages);
    } else if (requests != null) {
      requests.end(null);
    }
  }

  /** Runs code of the iterator that the handler has returned, as a part of the handler. */
  private void execute(Runnable task) {
    handlers.beginTask();
    try {
      executor.execute(() -> {
        try {
          context.run(() -> resume(task));
        } finally {
          handlers.endTask();
        }
      });
    } catch (RejectedExecutionException e) {
      handlers.endTask();
      throw e;
    }
  }

  @Override
  @Nullable Object invoke(@Nullable Object[] values) throws Exception {
    context = ThreadContext.captureIfPresent();
    if (parameter == null || requests == null) {
      return super.invoke(values);
    }
    releasePermit();
    List<@Nullable Object> all = new ArrayList<>(Arrays.asList(values));
    all.add(parameter.index(), requests.asIterator());
    return super.invoke(all.toArray());
  }

  @Override
  void onReturn(@Nullable Object result) {
    releasePermit();
    if (results == null) {
      super.onReturn(result);
    } else {
      releaseRequest();
      if (result instanceof PushQueue<?> queue) {
        markSubscription(queue::isCompleted);
      }
      results.start((CloseableIterator<?>) result);
    }
  }

  @Override
  public void markSubscription(BooleanSupplier isCompleted) {
    if (results != null) {
      Runnable end =
          () -> {
            if (!isCompleted.getAsBoolean()) {
              abortLater(SERVER_CLOSING);
            }
          };
      handlers.subscriptions().add(this, connectionExecutor, end);
    }
  }

  private void onSourceEnd(@Nullable Throwable thrown) {
    if (thrown == null) {
      finish(null);
    } else {
      finish(isAbandoned() ? Failure.ABANDONED : failureOf(thrown));
    }
  }

  /** A rejected message fails the call, even if the handler's response overtakes the abort. */
  @Override
  void finish(@Nullable Failure reason) {
    Failure rejection = malformedMessage;
    super.finish(rejection == null ? reason : rejection);
    handlers.subscriptions().remove(this);
  }

  @Override
  void cancel(Failure reason) {
    if (requests != null) {
      requests.abort(reason);
    }
    closeStreams();
    super.cancel(reason);
    if (results != null) {
      results.cancel();
    }
  }

  @Override
  void closeStreams() {
    if (!hasClosedStreams) {
      openStreams.decrementAndGet();
    }
    hasClosedStreams = true;
    duplex.close();
    if (requests != null) {
      requests.end(Failure.of(StatusCode.CANCELLED, "the handler has ended the call", null));
    }
  }

  /** Does nothing: the call continues, and the client stops sending once it runs out of credit. */
  @Override
  public void onCancelled() {}

  @Override
  public void onMalformed(Failure reason) {
    malformedMessage = reason;
    abortLater(reason);
  }

  /** Aborts the call in its connection's thread. Called by any thread. */
  private void abortLater(Failure reason) {
    try {
      connectionExecutor.execute(() -> abort(reason));
    } catch (RejectedExecutionException e) {
      // The transport was closed, and the connection with it.
    }
  }
}
