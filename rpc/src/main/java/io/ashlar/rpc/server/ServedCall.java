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
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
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
 * <h2>Life cycle</h2>
 *
 * A call moves forward through its {@linkplain State states}, and may skip some. Each state has one
 * owner, which alone moves the call on:
 *
 * <ol>
 *   <li><b>Pending.</b> The call waits for its body, for the permit of a load shedder and for a
 *       thread, and then passes the authenticator and the interceptors. The connection's thread
 *       owns it until it hands the call to the executor.
 *   <li><b>Running.</b> The handler has been invoked. The call belongs to the handler's thread, and
 *       afterwards to the thread that completes the handler's future or stream.
 *   <li><b>Finished.</b> The owner has called {@link #finish}, which records the outcome, returns
 *       the permit and passes the call to the connection's queue.
 *   <li><b>Responding.</b> The connection's thread has taken the call from that queue, and sends
 *       the response as soon as the caller can take it.
 *   <li><b>Closed.</b> The response was sent or dropped. The call holds no memory, and no longer
 *       counts against the limits of its connection.
 * </ol>
 *
 * <p>Every call ends in {@link #finish}, exactly once, whatever the handler, its types and its
 * future throw. Otherwise the call would count against the limits indefinitely.
 *
 * <p><b>Cancellation</b> is a signal and not a state, because the connection's thread cannot take a
 * call away from its owner. That thread calls {@link #cancel} when the caller leaves, and {@link
 * #abort} when the server gives up, for example at the deadline. A pending call then never reaches
 * its handler, and a running one stops waiting for the handler's future. A handler that blocks
 * keeps its call running until it returns. In all cases the response is dropped.
 */
public class ServedCall extends CallContext implements Runnable, Call<@Nullable Object, Exception> {
  private static final ByteOutput NOTHING = new ByteOutput(0);

  /** A larger result is not written into the connection's buffer, which it may not fit. */
  private static final int SMALL_RESULT_BYTES = 8 << 10;

  /**
   * Extra capacity, because encoders reserve a few bytes more than they write, which would
   * otherwise double the array.
   */
  private static final int SLACK_BYTES = 8;

  /**
   * A handler's future with this many dependents is shared among calls. We add no further dependent
   * to log its late failure, because another call already does.
   */
  private static final int MAX_DEPENDENTS = 8;

  private static final VarHandle STATE;

  static {
    try {
      STATE = MethodHandles.lookup().findVarHandle(ServedCall.class, "state", State.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** The steps of the life cycle, in their order. */
  enum State {
    PENDING,
    RUNNING,
    FINISHED,
    RESPONDING,
    CLOSED
  }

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

  /** The number of calls in flight when this one began, or {@link Handlers#NOT_MEASURED}. */
  private int loadBefore = Handlers.NOT_MEASURED;

  /** The encoded arguments, or null once they have been decoded. */
  private @Nullable ByteInput request;

  /** The bytes that the request has reserved from the server's memory budget. */
  private int heldBytes;

  private final MemoryBudget.Reservation memory;

  private volatile State state = State.PENDING;

  /** Why the arguments could not be decoded, or null. */
  private volatile @Nullable CodecException malformed;

  private @Nullable Object @Nullable [] arguments;

  /** Set while the handler's stage is not done. Cancelling it ends this call, but not the stage. */
  private volatile @Nullable CompletableFuture<?> awaited;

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

  final State state() {
    return state;
  }

  @Override
  final boolean hasEnded() {
    return state.compareTo(State.FINISHED) >= 0;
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
    loadBefore = isStreaming() ? Handlers.NOT_MEASURED : handlers.beginLoad();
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
    CompletableFuture<?> _ =
        deadline()
            .callAsync(() -> guard.callAsync(admitted))
            .whenComplete((nothing, rejection) -> {
              if (rejection != null) {
                rejectOverload(String.valueOf(rejection.getMessage()));
              }
            });
  }

  /** Releases the load shedder's permit, if the call holds one. */
  final void releasePermit() {
    if (permit != null) {
      permit.complete(null);
    }
  }

  private void rejectOverload(String reason) {
    finish(Failure.rejected(StatusCode.RESOURCE_EXHAUSTED, reason));
  }

  @Override
  public void run() {
    try {
      run(now());
    } finally {
      handlers.endTask();
    }
  }

  /** Executes the call in the calling thread, using the caller's reading of the ticker. */
  private void run(long now) {
    if (isAbandoned() || isExpiredAt(now)) {
      finish(Failure.rejected(StatusCode.DEADLINE_EXCEEDED, "the deadline passed before the call"));
      return;
    }
    CallScope outer = enter();
    try {
      onReturn(isStreaming() ? call() : deadline().call(this));
    } catch (Throwable thrown) {
      finish(failureOf(thrown));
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
    // An interceptor may continue the call twice, or in another thread while the call finishes.
    if (!STATE.compareAndSet(this, State.PENDING, State.RUNNING) && hasEnded()) {
      throw new IllegalStateException("an interceptor has continued a call that has ended");
    }
    if (isAbandoned()) { // An abort that saw the call pending has reported it as not executed.
      throw new CancellationException();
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
      throw new IllegalStateException(method() + " did not return a CompletionStage: " + result);
    }
    CompletableFuture<?> future = stage.toCompletableFuture();
    if (future.isDone() && !future.isCompletedExceptionally()) {
      succeed(future.resultNow());
      return;
    }
    CompletableFuture<?> callerLeft = new CompletableFuture<>();
    awaited = callerLeft;
    // Many calls may share one long-lived future. Unlike other dependents, anyOf unregisters from
    // that future when the caller leaves, so cancelled calls do not accumulate there.
    CompletableFuture<?> _ =
        CompletableFuture.anyOf(future, callerLeft)
            .whenComplete((value, thrown) -> endWaitingFor(future));
    if (isAbandoned()) {
      stopAwaiting();
    }
  }

  private void endWaitingFor(CompletableFuture<?> future) {
    if (future.isDone()) {
      CompletableFuture<?> _ =
          future.whenComplete((value, thrown) -> {
            if (thrown == null) {
              succeed(value);
            } else {
              finish(failureOf(thrown));
            }
          });
      return;
    }
    finish(cancellation());
    if (future.getNumberOfDependents() < MAX_DEPENDENTS) {
      logLateFailure(future, target.formats, method());
    }
  }

  /** Finishes the call with a result, unless that cannot be sent. */
  private void succeed(@Nullable Object value) {
    Format<Object> format = target.formats.result();
    Failure problem;
    try {
      problem = format == null || tryRespondNow(format, value) ? null : keepResult(format, value);
    } catch (Throwable thrown) { // The type cannot be encoded, or its own code has thrown.
      problem = failureOf(thrown);
    }
    finish(problem);
  }

  /** Tries to write the result and close the call, which only the connection's thread can do. */
  private boolean tryRespondNow(Format<Object> format, @Nullable Object value) {
    return target.method.expectedSize <= SMALL_RESULT_BYTES
        && !isAbandoned()
        && !isStreaming()
        && responseMetadata().asMap().isEmpty()
        && origin.respondNow(this, target.formats.codec(), format, value);
  }

  /** Encodes a result and keeps it until the caller takes it, or returns why that is impossible. */
  private @Nullable Failure keepResult(Format<Object> format, @Nullable Object value) {
    int expected = target.method.expectedSize;
    ByteOutput encoded = new ByteOutput(expected + SLACK_BYTES);
    format.write(value, encoded);
    if (encoded.size() != expected) {
      target.method.expectedSize = encoded.size();
    }
    int max = origin.maxResultBytes();
    if (encoded.size() > max) {
      String reason = "the result has " + encoded.size() + " bytes, the caller accepts " + max;
      return Failure.of(StatusCode.OUT_OF_RANGE, reason, null);
    }
    releaseRequest();
    int bytes = encoded.array().length;
    if (bytes > Admission.CALL_BYTES && !memory.tryReserve(bytes)) {
      return Failure.OVER_BUDGET;
    }
    response = encoded;
    return null;
  }

  /** Logs an exception of the handler or of an interceptor, and returns the failure to send. */
  final Failure failureOf(Throwable thrown) {
    CodecException problem = malformed;
    if (problem != null) {
      return Failure.rejected(
          StatusCode.INVALID_ARGUMENT, "the arguments are malformed: " + problem.getMessage());
    }
    Failure reason =
        isAbandoned() && thrown instanceof CancellationException
            ? cancellation()
            : HandlerExceptions.classify(thrown, target.formats, method());
    log(reason, thrown);
    return reason;
  }

  /** Returns the failure to record when the caller has left, which is not the handler's fault. */
  private Failure cancellation() {
    return nanosLeft() <= 0 && !isStreaming()
        ? Failure.of(StatusCode.DEADLINE_EXCEEDED, method() + " timed out", null)
        : Failure.of(StatusCode.CANCELLED, method() + " was cancelled", null);
  }

  /**
   * Ends the call.
   *
   * @param reason the failure, or null for a success
   */
  void finish(@Nullable Failure reason) {
    boolean needsResponse = state != State.CLOSED;
    if (reason != null) {
      markFailed(reason);
    } else if (needsResponse) {
      state = State.FINISHED;
    }
    handlers.endLoad(loadBefore, recordOutcome());
    releasePermit();
    releaseRequest();
    notifyListeners();
    Failure failure = failure();
    if (failure != null) {
      keepFailure(failure);
    }
    if (needsResponse) {
      origin.enqueue(this);
    }
  }

  /** Sets the failure before the state, so that a thread which sees the state finds the failure. */
  private void markFailed(Failure reason) {
    setFailure(reason.notExecuted());
    if (!STATE.compareAndSet(this, State.PENDING, State.FINISHED)) {
      setFailure(reason);
      state = State.FINISHED;
    }
  }

  /**
   * Keeps only the part of a failure that is sent, because the failure may be queued for a long
   * time, and its message or cause may retain the whole request. That part counts twice against the
   * memory budget: once encoded, and once as an object.
   */
  private void keepFailure(Failure reason) {
    malformed = null;
    Failure sent = reason.asSent();
    ByteOutput encoded = encode(sent);
    int bytes = encoded.array().length;
    if (bytes > Admission.CALL_BYTES && !memory.tryReserve(2L * bytes)) {
      sent = reason.maybeExecuted() ? Failure.OVER_BUDGET : Failure.OVER_BUDGET.notExecuted();
      encoded = encode(sent);
    }
    setFailure(sent);
    response = encoded;
  }

  private static ByteOutput encode(Failure failure) {
    ByteOutput encoded = new ByteOutput(64);
    failure.write(encoded);
    return encoded;
  }

  /** Returns the encoded result or failure of a call that has ended. */
  public final ByteOutput response() {
    return response;
  }

  final MethodFormats formats() {
    return target.formats;
  }

  // The following methods are called by the connection's thread.

  /** Makes the connection's thread the owner of a finished call. */
  public final void beginResponse() {
    state = State.RESPONDING;
    closeStreams();
  }

  /** Releases the response and the memory. Returns false if that has happened before. */
  final boolean close() {
    if (state == State.CLOSED) {
      return false;
    }
    state = State.CLOSED;
    response = NOTHING;
    closeStreams();
    memory.close();
    return true;
  }

  /** Stops the exchange of messages, if the call has streams. Idempotent. */
  void closeStreams() {}

  @Override
  protected final void onDeadline() {
    abort(Failure.of(StatusCode.DEADLINE_EXCEEDED, method() + " timed out", null));
  }

  /** Cancels the call and tells its caller why, whether or not the handler has ended. */
  final void abort(Failure reason) {
    if (state != State.CLOSED && !isAbandoned()) {
      Failure ownFailure = hasEnded() ? failure() : null;
      cancel(reason);
      Failure aborted = state == State.PENDING ? reason.notExecuted() : reason;
      origin.abort(this, ownFailure == null ? aborted : ownFailure);
    }
  }

  /** Notifies the handler that its result is not needed, and ends the calls that it has made. */
  void cancel(Failure reason) {
    response = NOTHING;
    markAbandoned();
    stopAwaiting();
    abandonChildren();
  }

  private void stopAwaiting() {
    CompletableFuture<?> future = awaited;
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
