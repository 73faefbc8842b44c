package io.ashlar.rpc.server;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Decoder;
import io.ashlar.network.codec.Format;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.Authenticator;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodFormats;
import java.net.InetSocketAddress;
import java.security.Principal;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A call that a server executes: it authenticates the caller, runs the interceptors, decodes the
 * arguments, invokes the handler and queues the response.
 *
 * <p>The thread that ends the handler writes the response into this object and adds the object to
 * the connection's queue. This happens exactly once, whatever the handler, its types and its future
 * throw: without a response, the caller would wait until its deadline, and the call would count
 * against the limit of the connection indefinitely.
 */
public class ServedCall extends CallContext implements Runnable, Call<@Nullable Object, Exception> {
  private static final ByteOutput NOTHING = new ByteOutput(0);

  /** A larger result is not written into the connection's buffer, which it may not fit. */
  private static final int SMALL_RESULT = 8 << 10;

  /** Encoders reserve a few bytes more than they write, which must not double the array. */
  private static final int SLACK = 8;

  /** A future with more dependents is shared, and one of the other calls logs its failure. */
  private static final int MAX_DEPENDENTS = 8;

  /**
   * A method as the calls of one connection use it.
   *
   * @param parameters reads the arguments of the caller's version
   */
  public record Target(
      ServedMethod method, MethodFormats formats, Decoder<@Nullable Object[]> parameters) {}

  private final Origin origin;
  private final Handlers handlers;
  private final Target target;

  /** The call's number on the connection. */
  final int stream;

  /** The calls that were running when this one began, or -1 if they are not counted. */
  private int loadBefore = -1;

  /** The arguments as they have come, unless they are decoded already. */
  private @Nullable ByteInput request;

  /** What the request adds to the server's count of bytes. */
  private int heldBytes;

  private final MemoryBudget.Reservation memory;

  /** Confined to the connection's thread. */
  private boolean closed;

  /** Why the arguments could not be decoded, or null. */
  private volatile @Nullable CodecException malformed;

  private @Nullable Object @Nullable [] arguments;

  /** Whether the handler was called, as opposed to the interceptors alone. */
  private volatile boolean invoked;

  /** Whether the connection's thread has written the response while the handler returned. */
  private boolean responded;

  /** Set while the handler's stage is not done. Cancelling it ends this call, but not the stage. */
  private volatile @Nullable CompletableFuture<?> pending;

  /** Completed at the end, if a load shedder waits for that. */
  private @Nullable CompletableFuture<@Nullable Void> permit;

  /** Written before the call ends. */
  private ByteOutput response = NOTHING;

  public ServedCall(
      Origin origin,
      Handlers handlers,
      Target target,
      int stream,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    super(target.method, metadata, handlers.ticker(), startNanos, deadlineNanos);
    this.origin = origin;
    this.handlers = handlers;
    this.target = target;
    this.stream = stream;
    this.memory = origin.newReservation();
  }

  public final MemoryBudget.Reservation memory() {
    return memory;
  }

  /** Reserves memory that is released with the request. */
  final boolean tryReserveRequest(int bytes) {
    boolean fits = bytes == 0 || memory.tryReserve(bytes);
    heldBytes += fits ? bytes : 0;
    return fits;
  }

  /** Releases the response and the memory. Returns false if that has happened before. */
  final boolean close() {
    if (closed) {
      return false;
    }
    closed = true;
    response = NOTHING;
    detach();
    memory.close();
    return true;
  }

  /** Stops counting the bytes of the request. */
  final void releaseRequest() {
    request = null;
    arguments = null;
    if (heldBytes > 0) {
      memory.release(heldBytes);
      heldBytes = 0;
    }
  }

  /**
   * Executes the call, within a read batch of its connection. The arguments are decoded after the
   * interceptors have admitted it.
   */
  final void start(ByteInput bytes, long now) {
    request = bytes;
    loadBefore = isStreaming() ? -1 : handlers.beginLoad();
    Bulkhead shedder = handlers.shedder();
    Executor batch = handlers.batch();
    if (shedder != null) {
      runIn(handlers.executorOr(origin.executor()), shedder);
    } else if (batch != null) {
      runIn(batch);
    } else {
      run(now);
    }
  }

  private void runIn(Executor executor) {
    handlers.beginTask();
    try {
      executor.execute(this);
    } catch (RejectedExecutionException e) {
      rejectOverload("the server has no thread for the call");
      handlers.endTask();
    }
  }

  /**
   * Executes the call in another thread as soon as a load shedder admits it. The call waits without
   * a thread and keeps its permit until the handler has ended.
   */
  private void runIn(Executor executor, Bulkhead shedder) {
    CompletableFuture<@Nullable Void> ending = new CompletableFuture<>();
    permit = ending;
    Guard guard = shedder.forCriticality(metadata().criticality());
    Call<CompletableFuture<@Nullable Void>, RuntimeException> admitted =
        () -> {
          runIn(executor);
          return ending;
        };
    CompletableFuture<?> unused =
        deadline()
            .callAsync(() -> guard.callAsync(admitted))
            .whenComplete((nothing, rejection) -> {
              if (rejection != null) {
                rejectOverload(String.valueOf(rejection.getMessage()));
              }
            });
  }

  /** Returns the permit of a load shedder. */
  final void releasePermit() {
    if (permit != null) {
      permit.complete(null);
    }
  }

  private void rejectOverload(String reason) {
    end(Failure.rejected(StatusCode.RESOURCE_EXHAUSTED, reason));
  }

  @Override
  public void run() {
    try {
      run(now());
    } finally {
      handlers.endTask();
    }
  }

  /** Executes the call in the calling thread, which knows the time. */
  private void run(long now) {
    if (isAbandoned() || isExpiredAt(now)) {
      end(Failure.rejected(StatusCode.DEADLINE_EXCEEDED, "the deadline passed before the call"));
      return;
    }
    CallScope outer = enter();
    try {
      onReturn(isStreaming() ? call() : deadline().call(this));
    } catch (Throwable thrown) {
      fail(thrown);
    } finally {
      leave(outer);
    }
  }

  /** Handles the result of the outermost interceptor or of the handler. */
  void onReturn(@Nullable Object result) {
    if (target.method.isAsync()) {
      await(result);
    } else {
      succeed(result);
    }
  }

  /** Runs the authenticator, the interceptors and the handler, within the call's deadline. */
  @Override
  @SuppressWarnings("NullAway") // the result may be null, as the type argument says
  public @Nullable Object call() throws Exception {
    authenticate();
    return handlers.hasInterceptors() ? handlers.intercept(this, this::execute) : execute();
  }

  private void authenticate() throws Exception {
    Authenticator authenticator = handlers.settings().authenticator();
    if (authenticator != null) {
      Principal caller = authenticator.authenticate(this);
      if (caller == null) {
        throw new RpcException(StatusCode.UNAUTHENTICATED, "the credentials are missing or wrong");
      }
      setPrincipal(caller);
    }
  }

  private @Nullable Object execute() throws Exception {
    invoked = true;
    if (hasEnded()) {
      throw new IllegalStateException("an interceptor has continued a call that has ended");
    }
    ByteInput bytes = request;
    if (bytes != null) {
      request = null;
      try {
        arguments = target.parameters.read(bytes);
      } catch (CodecException e) {
        malformed = e;
        throw e;
      }
    }
    return invoke(Objects.requireNonNull(arguments, "the arguments are malformed"));
  }

  /** Calls the handler. */
  @Nullable Object invoke(@Nullable Object[] values) throws Exception {
    return target.method.invoke(values);
  }

  private void await(@Nullable Object result) {
    if (!(result instanceof CompletionStage<?> stage)) {
      throw new IllegalStateException(method() + " has returned no stage: " + result);
    }
    CompletableFuture<?> future = stage.toCompletableFuture();
    if (future.isDone() && !future.isCompletedExceptionally()) {
      succeed(future.join());
      return;
    }
    CompletableFuture<?> callerLeft = new CompletableFuture<>();
    pending = callerLeft;
    // Many calls may share the future for a long time. Unlike other dependents, anyOf removes
    // itself from it, so that calls cannot pile up there by being cancelled.
    CompletableFuture<?> unused =
        CompletableFuture.anyOf(future, callerLeft)
            .whenComplete((value, thrown) -> endWaitingFor(future));
    if (isAbandoned()) {
      cancelPending();
    }
  }

  private void endWaitingFor(CompletableFuture<?> future) {
    if (future.isDone()) {
      CompletableFuture<?> unused =
          future.whenComplete((value, thrown) -> {
            if (thrown == null) {
              succeed(value);
            } else {
              fail(thrown);
            }
          });
      return;
    }
    end(cancellation());
    if (future.getNumberOfDependents() < MAX_DEPENDENTS) {
      logLateFailure(future, target.formats, method());
    }
  }

  private void succeed(@Nullable Object value) {
    Format<Object> format = target.formats.result();
    ServedMethod method = target.method;
    int expected = method.expectedSize;
    if (format != null) {
      try {
        responded =
            expected <= SMALL_RESULT
                && !isAbandoned()
                && !isStreaming()
                && responseMetadata().asMap().isEmpty()
                && origin.respondNow(this, target.formats.codec(), format, value);
        if (!responded) {
          ByteOutput out = new ByteOutput(expected + SLACK);
          format.write(value, out);
          if (out.size() != expected) {
            method.expectedSize = out.size();
          }
          if (!tryKeep(out)) {
            end(Failure.OVER_BUDGET);
            return;
          }
        }
      } catch (Throwable thrown) { // a type that cannot be encoded, or thrown by its code
        fail(thrown);
        return;
      }
    }
    end(null);
  }

  /**
   * Keeps an encoded result until the caller takes it. Returns false if there is no memory for
   * that.
   */
  private boolean tryKeep(ByteOutput encoded) {
    releaseRequest();
    int bytes = encoded.array().length;
    if (bytes > Admission.CALL_BYTES && !memory.tryReserve(bytes)) {
      return false;
    }
    response = encoded;
    return true;
  }

  final boolean hasResponded() {
    return responded;
  }

  /** Ends the call with an exception of its handler or of an interceptor. */
  final void fail(Throwable thrown) {
    CodecException problem = malformed;
    if (problem != null) {
      end(
          Failure.rejected(
              StatusCode.INVALID_ARGUMENT, "the arguments are malformed: " + problem.getMessage()));
      return;
    }
    Failure reason =
        isAbandoned() && thrown instanceof CancellationException
            ? cancellation()
            : HandlerExceptions.classify(thrown, target.formats, method());
    log(reason, thrown);
    markEnded(reason); // From now on, no interceptor can invoke the handler in another thread.
    end(invoked ? reason : reason.notExecuted());
  }

  /** The caller has left, which is no fault of the handler. */
  private Failure cancellation() {
    return nanosLeft() <= 0 && !isStreaming()
        ? Failure.of(StatusCode.DEADLINE_EXCEEDED, method() + " timed out", null)
        : Failure.of(StatusCode.CANCELLED, method() + " was cancelled", null);
  }

  /** Ends the call; null is a success. */
  void end(@Nullable Failure reason) {
    if (reason != null) {
      setFailure(reason);
    } else {
      markEnded(null);
    }
    handlers.endLoad(loadBefore, recordOutcome());
    releasePermit();
    releaseRequest();
    notifyListeners();
    if (reason != null) {
      keepForTheCaller(reason);
    }
    if (!responded) {
      origin.enqueue(this);
    }
  }

  /**
   * A failure may wait as long as a result, and its message or its cause may hold the whole
   * request. So only the part that is sent is kept, and that is counted: once encoded, and once as
   * an object.
   */
  private void keepForTheCaller(Failure reason) {
    malformed = null;
    int bytes = response.array().length;
    if (bytes <= Admission.CALL_BYTES || memory.tryReserve(2L * bytes)) {
      markEnded(reason.asSent());
    } else {
      setFailure(reason.maybeExecuted() ? Failure.OVER_BUDGET : Failure.OVER_BUDGET.notExecuted());
    }
  }

  /** Replaces the response. */
  final void setFailure(Failure reason) {
    response = new ByteOutput(64);
    reason.write(response);
    markEnded(reason);
  }

  /** Returns the encoded result or failure of a call that has ended. */
  public final ByteOutput response() {
    return response;
  }

  final MethodFormats formats() {
    return target.formats;
  }

  /** Releases what the call holds in its connection. Called by the connection's thread. */
  public void detach() {}

  /**
   * Fails the call for its caller, whether or not the handler has ended. Called by the connection's
   * thread.
   */
  final void abort(Failure reason) {
    if (!closed && !isAbandoned()) {
      Failure own = hasEnded() ? failure() : null;
      cancel(reason);
      origin.abort(this, own == null ? reason : own);
    }
  }

  /** The caller no longer waits: neither need the calls that the handler has made. */
  final void cancel() {
    cancel(
        Failure.of(
            StatusCode.CANCELLED,
            "the caller has cancelled the call or lost its connection",
            null));
  }

  void cancel(Failure reason) {
    response = NOTHING;
    markAbandoned();
    cancelPending();
    abandonChildren();
  }

  private void cancelPending() {
    CompletableFuture<?> future = pending;
    if (future != null) {
      future.cancel(true);
    }
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return origin.remoteAddress();
  }

  @Override
  public @Nullable Principal peer() {
    return origin.peerPrincipal();
  }

  @Override
  public boolean mayBlock() {
    return !origin.isIoThread();
  }
}
