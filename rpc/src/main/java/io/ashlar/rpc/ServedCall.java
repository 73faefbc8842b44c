package io.ashlar.rpc;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Format;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.rpc.wire.FrameLayout;
import java.net.InetSocketAddress;
import java.security.Principal;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that a server executes: from its request to its answer.
 *
 * <p>The thread that ends the handler writes the answer into this object and adds the object to the
 * connection's queue. This happens exactly once, whatever the handler, its types and its future
 * throw: without an answer, the caller would wait until its deadline, and the call would count
 * against the limit of the connection indefinitely.
 */
final class ServedCall implements IncomingCall, Runnable, Call<@Nullable Object, Exception> {
  private static final Logger LOG = LoggerFactory.getLogger(ServedCall.class);
  private static final ThreadLocal<@Nullable ServedCall> CURRENT = new ThreadLocal<>();
  private static final Answer NOTHING = new Answer(FrameLayout.RESPONSE, 0, new byte[0], 0);

  /** The bytes for the caller. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Answer(int type, int flags, byte[] bytes, int length) {}

  private final ServerConnection connection;
  private final ServedMethod method;
  private final MethodFormats formats;
  private final Metadata metadata;
  private final long startNanos;

  /** Whether the client wants no answer. */
  private final boolean silent;

  /** Set again when a one-way call begins. */
  private long deadlineNanos;

  /** The call's number on the connection. */
  final int stream;

  /** The calls that were running when this one began, or -1 if they are not counted. */
  private int loadBefore = -1;

  /** The arguments as they have come, unless they are decoded already. */
  private byte @Nullable [] request;

  private @Nullable Object @Nullable [] arguments;

  private volatile boolean cancelled;

  /** Whether the handler has ended, with its future if it has returned one. */
  private volatile boolean ended;

  /** Whether the connection's thread has written the answer while the handler returned. */
  private boolean answered;

  /** The handler's future, if it has returned one that is not done. */
  private volatile @Nullable CompletionStage<?> pending;

  /** Guarded by this object. */
  private @Nullable Unfinished<ClientCall> children;

  /** Completed at the end, if a load shedder waits for that. */
  private @Nullable CompletableFuture<@Nullable Void> end;

  /** Written before the call is added to the connection's queue. */
  private Answer answer = NOTHING;

  ServedCall(
      ServerConnection connection,
      ServedMethod method,
      MethodFormats formats,
      int stream,
      Metadata metadata,
      long startNanos,
      long deadlineNanos,
      boolean silent) {
    this.connection = connection;
    this.method = method;
    this.formats = formats;
    this.stream = stream;
    this.metadata = metadata;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
    this.silent = silent;
  }

  static @Nullable ServedCall current() {
    return CURRENT.get();
  }

  boolean isOneWay() {
    return method.style() == CallStyle.ONE_WAY;
  }

  /** The request is complete: from now on, the call is a part of the server's load. */
  void begin() {
    loadBefore = connection.server().begin();
    if (isOneWay()) {
      connection.server().beginOneWay();
    }
  }

  /**
   * Decodes the arguments in place. Returns false if they are malformed; the call has ended then.
   */
  boolean decode(ByteInput in) {
    try {
      arguments = formats.parameters().read(in);
      return true;
    } catch (CodecException e) {
      refuse(
          Failure.refused(
              StatusCode.INVALID_ARGUMENT, "the arguments are malformed: " + e.getMessage()));
    } catch (Throwable failure) { // thrown by the code of a type
      fail(failure);
    }
    return false;
  }

  /** Keeps the arguments, which the handler's thread will decode. */
  void setRequest(byte[] bytes) {
    request = bytes;
  }

  /** Executes the call in another thread. */
  void runIn(Executor executor) {
    try {
      executor.execute(this);
    } catch (RejectedExecutionException e) {
      refuseOverload("the server has no thread for the call");
    }
  }

  /**
   * Executes the call in another thread as soon as a load shedder admits it. The call waits without
   * a thread and keeps its permit until the handler has ended.
   */
  void runIn(Executor executor, LoadShedder shedder) {
    CompletableFuture<@Nullable Void> ending = new CompletableFuture<>();
    end = ending;
    Guard guard = shedder.forCriticality(metadata.criticality());
    Call<CompletableFuture<@Nullable Void>, RuntimeException> admitted =
        () -> {
          runIn(executor);
          return ending;
        };
    CompletableFuture<?> unused =
        Deadline.at(deadlineNanos, connection.ticker)
            .callAsync(() -> guard.callAsync(admitted))
            .whenComplete((nothing, refusal) -> {
              if (refusal != null) {
                refuseOverload(String.valueOf(refusal.getMessage()));
              }
            });
  }

  private void refuseOverload(String reason) {
    refuse(Failure.refused(StatusCode.RESOURCE_EXHAUSTED, reason));
  }

  @Override
  public void run() {
    run(connection.ticker.getAsLong());
  }

  /**
   * Executes the call in the calling thread, which knows the time. A one-way call is never late,
   * because no caller waits: its handler has the whole time from now on.
   */
  void run(long now) {
    if (isOneWay()) {
      deadlineNanos += now - startNanos;
    } else if (cancelled || deadlineNanos - now <= 0) {
      refuse(Failure.refused(StatusCode.DEADLINE_EXCEEDED, "the deadline passed before the call"));
      return;
    }
    byte[] bytes = request;
    if (bytes != null) {
      request = null;
      if (!decode(new ByteInput(bytes, 0, bytes.length))) {
        return;
      }
    }
    ServedCall outer = CURRENT.get();
    CURRENT.set(this);
    try {
      Object result = Deadline.at(deadlineNanos, connection.ticker).call(this);
      if (method.style() == CallStyle.ASYNC) {
        await(result);
      } else {
        succeed(result);
      }
    } catch (Throwable failure) {
      fail(failure);
    } finally {
      CURRENT.set(outer); // not removed: the next call would create an entry again
    }
  }

  /** Runs the interceptors and the handler, within the call's deadline. */
  @Override
  @SuppressWarnings("NullAway") // the result may be null, as the type argument says
  public @Nullable Object call() throws Exception {
    ServerInterceptor[] interceptors = connection.server().interceptors();
    return interceptors.length == 0 ? execute() : intercepted(interceptors, 0);
  }

  private @Nullable Object intercepted(ServerInterceptor[] interceptors, int next)
      throws Exception {
    Callable<@Nullable Object> rest =
        next + 1 == interceptors.length ? this::execute : () -> intercepted(interceptors, next + 1);
    return interceptors[next].aroundCall(this, rest);
  }

  private @Nullable Object execute() throws Exception {
    @Nullable Object[] values = arguments;
    if (values == null) {
      throw new IllegalStateException("the arguments are not decoded");
    }
    return method.invoke(values);
  }

  private void await(@Nullable Object result) {
    if (result instanceof CompletableFuture<?> future
        && future.isDone()
        && !future.isCompletedExceptionally()) {
      succeed(future.join());
    } else if (result instanceof CompletionStage<?> stage) {
      pending = stage;
      CompletionStage<?> unused =
          stage.whenComplete((value, failure) -> {
            if (failure == null) {
              succeed(value);
            } else {
              fail(failure);
            }
          });
      if (cancelled) {
        cancelPending();
      }
    } else {
      fail(new IllegalStateException(method.name() + " has returned no stage: " + result));
    }
  }

  private void succeed(@Nullable Object value) {
    Format<Object> format = formats.result();
    if (format != null && !isOneWay()) {
      try {
        if (!cancelled && connection.answerNow(this, formats.codec(), format, value)) {
          answered = true;
          record(null);
          return;
        }
        ByteOutput out = new ByteOutput(method.expectedSize);
        format.write(value, out);
        method.expectedSize = out.size();
        answer = new Answer(FrameLayout.RESPONSE, 0, out.array(), out.size());
      } catch (Throwable failure) { // a type that cannot be encoded, or thrown by its code
        fail(failure);
        return;
      }
    }
    end(null);
  }

  boolean isAnswered() {
    return answered;
  }

  private void fail(Throwable thrown) {
    Failure failure = Failure.of(thrown, method.name());
    if (failure.isUnexpected() && !cancelled) {
      LOG.error("{} failed", method.name(), thrown);
    }
    setFailure(failure, 0);
    end(failure.code());
  }

  /** Ends a call whose handler has not run. */
  void refuse(Failure failure) {
    setFailure(failure, FrameLayout.NOT_EXECUTED);
    end(failure.code());
  }

  private void setFailure(Failure failure, int flags) {
    ByteOutput out = new ByteOutput(64);
    failure.write(out);
    answer = new Answer(FrameLayout.FAILURE, flags, out.array(), out.size());
  }

  private void end(@Nullable StatusCode code) {
    record(code);
    connection.enqueue(this);
  }

  private void record(@Nullable StatusCode code) {
    ended = true;
    long nanos = connection.ticker.getAsLong() - startNanos;
    method.stats().add(code, nanos);
    connection.server().end(loadBefore, nanos);
    if (end != null) {
      end.complete(null);
    }
    if (isOneWay()) {
      connection.server().endOneWay();
    }
  }

  /** Writes the answer, unless the caller has left. Called by the connection's thread. */
  void transmit() {
    if (!cancelled && !silent) {
      int codec = answer.type == FrameLayout.RESPONSE ? formats.codec() : 0;
      connection.answer(answer.type, answer.flags, codec, stream, answer.bytes, answer.length);
    }
  }

  /** Replaces an answer that is too long for the caller. */
  void truncate(int most) {
    String reason = "the result has " + answer.length + " bytes, the caller accepts " + most;
    setFailure(new Failure(StatusCode.OUT_OF_RANGE, reason, true, null, null, null), 0);
  }

  int answerLength() {
    return answer.length;
  }

  /**
   * The caller no longer waits: neither need the calls that the handler has made. The caller of a
   * one-way method never waits, so its call goes on.
   */
  void cancel() {
    if (isOneWay()) {
      return;
    }
    Unfinished<ClientCall> abandoned;
    synchronized (this) {
      cancelled = true;
      abandoned = children;
      children = null;
    }
    cancelPending();
    if (abandoned != null) {
      abandoned.endAll(ServedCall::abandon);
    }
  }

  private void cancelPending() {
    if (pending instanceof CompletableFuture<?> future) {
      future.cancel(true);
    }
  }

  /**
   * Runs code that depends on the answer to one of the handler's calls. The calls that it makes
   * belong to this one, too, unless the handler has ended and left the work to itself.
   */
  void resume(Runnable continuation) {
    if (ended && !cancelled) {
      continuation.run();
      return;
    }
    ServedCall outer = CURRENT.get();
    CURRENT.set(this);
    try {
      Object unused =
          Deadline.at(deadlineNanos, connection.ticker)
              .call(() -> {
                continuation.run();
                return "";
              });
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Adds a call that the handler makes, to end it with this one. */
  void addChild(ClientCall child) {
    synchronized (this) {
      if (!cancelled) {
        if (children == null) {
          children = new Unfinished<>(ClientCall::hasEnded);
        }
        children.add(child);
        return;
      }
    }
    abandon(child);
  }

  private static void abandon(ClientCall child) {
    child.abandon(
        Failure.refused(StatusCode.CANCELLED, "the call that this one belongs to was cancelled"));
  }

  /** Returns how many of the handler's calls are remembered. */
  synchronized int childCount() {
    return children == null ? 0 : children.size();
  }

  @Override
  public String method() {
    return method.name();
  }

  @Override
  public Metadata metadata() {
    return metadata;
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return connection.connection.remoteAddress();
  }

  @Override
  public @Nullable Principal peer() {
    return connection.principal();
  }

  @Override
  public boolean isCancelled() {
    return cancelled || deadlineNanos - connection.ticker.getAsLong() <= 0;
  }
}
