package io.ashlar.rpc.server;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.ServerInterceptor;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.Unfinished;
import io.ashlar.rpc.wire.FrameLayout;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.security.Principal;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that a server executes: from its request to its response.
 *
 * <p>The thread that ends the handler writes the response into this object and adds the object to
 * the connection's queue. This happens exactly once, whatever the handler, its types and its future
 * throw: without a response, the caller would wait until its deadline, and the call would count
 * against the limit of the connection indefinitely.
 */
public final class ServedCall extends CallScope
    implements Runnable, Call<@Nullable Object, Exception> {
  private static final Logger LOG = LoggerFactory.getLogger(ServedCall.class);
  private static final int ALWAYS_LOGGED = 16;
  private static final Response NOTHING = new Response(FrameLayout.RESPONSE, 0, new byte[0], 0);

  /** The bytes for the caller. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Response(int type, int flags, byte[] bytes, int length) {}

  private final ServerConnection connection;
  private final ServerEngine server;
  private final LongSupplier ticker;
  private final ServedMethod method;
  private final MethodFormats formats;
  private final Metadata metadata;
  private final long startNanos;

  private final long deadlineNanos;
  private final Decoder<@Nullable Object[]> parameters;

  /** The call's number on the connection. */
  public final int stream;

  /** The calls that were running when this one began, or -1 if they are not counted. */
  private int loadBefore = -1;

  /** The arguments as they have come, unless they are decoded already. */
  private @Nullable ByteInput request;

  /** What the request adds to the server's count of bytes. */
  private int heldBytes;

  /** Why the arguments could not be decoded, or null. */
  private volatile @Nullable CodecException malformed;

  private volatile Metadata responseMetadata = Metadata.empty();

  private @Nullable Object @Nullable [] arguments;

  private volatile boolean cancelled;

  /** Whether the handler has ended, with its future if it has returned one. */
  private volatile boolean ended;

  /** Whether the connection's thread has written the response while the handler returned. */
  private boolean answered;

  /** Follows the handler's stage, if that is not done. Cancelling it ends only this call. */
  private volatile @Nullable CompletableFuture<@Nullable Object> pending;

  /** Guarded by this object. */
  private @Nullable Unfinished<Child> children;

  /** Completed at the end, if a load shedder waits for that. */
  private @Nullable CompletableFuture<@Nullable Void> end;

  /** Written before the call is added to the connection's queue. */
  private Response response = NOTHING;

  ServedCall(
      ServerConnection connection,
      ServedMethod method,
      MethodFormats formats,
      Decoder<@Nullable Object[]> parameters,
      int stream,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    this.connection = connection;
    this.server = connection.server();
    this.ticker = server.ticker();
    this.method = method;
    this.formats = formats;
    this.stream = stream;
    this.metadata = metadata;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
    this.parameters = parameters;
  }

  /** The request is complete: from now on, the call is a part of the server's load. */
  public void begin() {
    loadBefore = server.begin();
  }

  /**
   * Counts the request's bytes. Returns false if the server has too many; the call has ended then.
   */
  boolean tryHold(int bytes) {
    if (!server.tryHold(bytes)) {
      rejectOverload("the running calls have reached maxRequestBytes of the server");
      return false;
    }
    heldBytes = bytes;
    return true;
  }

  /** Keeps the arguments, which are decoded after the interceptors have admitted the call. */
  void setRequest(ByteInput bytes) {
    request = bytes;
  }

  /** Executes the call in another thread. */
  void runIn(Executor executor) {
    server.beginHandler();
    try {
      executor.execute(this);
    } catch (RejectedExecutionException e) {
      rejectOverload("the server has no thread for the call");
      server.endHandler();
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
        Deadline.at(deadlineNanos, ticker)
            .callAsync(() -> guard.callAsync(admitted))
            .whenComplete((nothing, rejection) -> {
              if (rejection != null) {
                rejectOverload(String.valueOf(rejection.getMessage()));
              }
            });
  }

  private void rejectOverload(String reason) {
    reject(Failure.rejected(StatusCode.RESOURCE_EXHAUSTED, reason));
  }

  @Override
  public void run() {
    try {
      run(ticker.getAsLong());
    } finally {
      server.endHandler();
    }
  }

  /** Executes the call in the calling thread, which knows the time. */
  void run(long now) {
    if (cancelled || deadlineNanos - now <= 0) {
      reject(Failure.rejected(StatusCode.DEADLINE_EXCEEDED, "the deadline passed before the call"));
      return;
    }
    CallScope outer = enter();
    try {
      Object result = Deadline.at(deadlineNanos, ticker).call(this);
      if (method.isAsync()) {
        await(result);
      } else {
        succeed(result);
      }
    } catch (Throwable failure) {
      fail(failure);
    } finally {
      leave(outer);
    }
  }

  /** Runs the interceptors and the handler, within the call's deadline. */
  @Override
  @SuppressWarnings("NullAway") // the result may be null, as the type argument says
  public @Nullable Object call() throws Exception {
    ServerInterceptor[] interceptors = server.interceptors();
    return interceptors.length == 0 ? execute() : intercepted(interceptors, 0);
  }

  private @Nullable Object intercepted(ServerInterceptor[] interceptors, int next)
      throws Exception {
    Callable<@Nullable Object> rest =
        next + 1 == interceptors.length ? this::execute : () -> intercepted(interceptors, next + 1);
    return interceptors[next].aroundCall(this, rest);
  }

  private @Nullable Object execute() throws Exception {
    ByteInput bytes = request;
    if (bytes != null) {
      request = null;
      try {
        arguments = parameters.read(bytes);
      } catch (CodecException e) {
        malformed = e;
        throw e;
      }
    }
    return method.invoke(Objects.requireNonNull(arguments, "the arguments are malformed"));
  }

  private void await(@Nullable Object result) {
    if (result instanceof CompletableFuture<?> future
        && future.isDone()
        && !future.isCompletedExceptionally()) {
      succeed(future.join());
    } else if (result instanceof CompletionStage<?> stage) {
      CompletableFuture<@Nullable Object> own = new CompletableFuture<>();
      pending = own;
      CompletionStage<?> unusedToo =
          stage.handle((value, failure) ->
              failure == null ? own.complete(value) : own.completeExceptionally(failure));
      CompletionStage<?> unused =
          own.whenComplete((value, failure) -> {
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
    if (format != null) {
      try {
        if (!cancelled
            && responseMetadata.asMap().isEmpty()
            && connection.respondNow(this, formats.codec(), format, value)) {
          answered = true;
          record(null);
          return;
        }
        ByteOutput out = new ByteOutput(method.expectedSize);
        format.write(value, out);
        method.expectedSize = out.size();
        response = new Response(FrameLayout.RESPONSE, 0, out.array(), out.size());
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
    CodecException problem = malformed;
    if (problem != null) {
      reject(
          Failure.rejected(
              StatusCode.INVALID_ARGUMENT, "the arguments are malformed: " + problem.getMessage()));
      return;
    }
    Failure failure = formats.failureOf(thrown, method.name());
    if (failure.isUnexpected() && !cancelled) {
      LOG.error("{} failed", method.name(), thrown);
    } else if (failure.hidesItsCause() && !isCancelled()) {
      // Under overload, these come in large numbers.
      long count = method.stats().count(failure.code()) + 1;
      if (count <= ALWAYS_LOGGED || Long.bitCount(count) == 1) {
        LOG.warn(
            "{} failed with {}, {} times so far", method.name(), failure.code(), count, thrown);
      }
    }
    setFailure(failure, 0);
    end(failure.code());
  }

  /** Ends a call whose handler has not run. */
  void reject(Failure failure) {
    setFailure(failure, FrameLayout.NOT_EXECUTED);
    end(failure.code());
  }

  private void setFailure(Failure failure, int flags) {
    ByteOutput out = new ByteOutput(64);
    failure.write(out);
    response = new Response(FrameLayout.FAILURE, flags, out.array(), out.size());
  }

  private void end(@Nullable StatusCode code) {
    record(code);
    connection.enqueue(this);
  }

  private void record(@Nullable StatusCode code) {
    ended = true;
    long nanos = ticker.getAsLong() - startNanos;
    method.stats().add(code, nanos);
    server.end(loadBefore, nanos);
    if (end != null) {
      end.complete(null);
    }
    request = null;
    arguments = null;
    if (heldBytes > 0) {
      server.release(heldBytes);
    }
  }

  /** Writes the response, unless the caller has left. Called by the connection's thread. */
  void transmit() {
    if (!cancelled) {
      int codec = response.type == FrameLayout.RESPONSE ? formats.codec() : 0;
      connection.respond(
          response.type,
          response.flags,
          codec,
          stream,
          responseMetadata,
          response.bytes,
          response.length);
    }
  }

  /** Replaces a response that is too long for the caller. */
  void truncate(int most) {
    String reason = "the result has " + response.length + " bytes, the caller accepts " + most;
    setFailure(new Failure(StatusCode.OUT_OF_RANGE, reason, true, null, null, null), 0);
  }

  int responseLength() {
    return response.length;
  }

  /** The caller no longer waits: neither need the calls that the handler has made. */
  public void cancel() {
    Unfinished<Child> abandoned;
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
    CompletableFuture<?> future = pending;
    if (future != null) {
      future.cancel(true);
    }
  }

  /**
   * Runs code that depends on the response to one of the handler's calls. The calls that it makes
   * belong to this one, too, unless the handler has ended and left the work to itself.
   */
  @Override
  public void resume(Runnable continuation) {
    if (ended && !cancelled) {
      continuation.run();
      return;
    }
    CallScope outer = enter();
    try {
      Object unused =
          Deadline.at(deadlineNanos, ticker)
              .call(() -> {
                continuation.run();
                return "";
              });
    } finally {
      leave(outer);
    }
  }

  @Override
  public void addChild(Child child) {
    synchronized (this) {
      if (!cancelled) {
        if (children == null) {
          children = new Unfinished<>(Child::hasEnded);
        }
        children.add(child);
        return;
      }
    }
    abandon(child);
  }

  private static void abandon(Child child) {
    child.abandon(
        Failure.rejected(StatusCode.CANCELLED, "the call that this one belongs to was cancelled"));
  }

  /** Returns how many of the handler's calls are remembered. */
  public synchronized int childCount() {
    return children == null ? 0 : children.size();
  }

  @Override
  public String method() {
    return method.name();
  }

  @Override
  public Method javaMethod() {
    return method.javaMethod();
  }

  @Override
  public void setResponseMetadata(Metadata newMetadata) {
    responseMetadata = Objects.requireNonNull(newMetadata, "metadata");
  }

  @Override
  public void onCancel(Runnable action) {
    Objects.requireNonNull(action, "action");
    addChild(
        new Child() {
          @Override
          public boolean hasEnded() {
            return false;
          }

          @Override
          public void abandon(Failure failure) {
            try {
              action.run();
            } catch (Throwable e) {
              LOG.error("an action of {} failed after its cancellation", method.name(), e);
            }
          }
        });
  }

  @Override
  public Metadata metadata() {
    return metadata;
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return connection.remoteAddress();
  }

  @Override
  public @Nullable Principal peer() {
    return connection.principal();
  }

  @Override
  public boolean isCancelled() {
    return cancelled || deadlineNanos - ticker.getAsLong() <= 0;
  }
}
