package io.ashlar.rpc.client;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.rpc.ClientInterceptor;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Attempt;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.DeadlineWheel;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.HeldBackException;
import io.ashlar.rpc.stream.Duplex;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call.
 *
 * <p>An attempt is in one of three {@linkplain State states}:
 *
 * <ol>
 *   <li><b>Unsent.</b> It has at most one owner at a time, which alone may access its mutable
 *       fields: the thread that looks for a connection, the control thread while there is none, or
 *       the thread of a connection. It may move from one connection to another.
 *   <li><b>Sent.</b> The connection's thread has begun to write the request, and owns the attempt.
 *       It becomes unsent again only if the server confirms that it has not read the request.
 *   <li><b>Ended.</b> The outcome is decided. Any thread may try to {@link #end} the attempt: the
 *       connection's thread with a response or at the deadline, or a caller that gives up. The
 *       first one wins, and the others do nothing.
 * </ol>
 *
 * <p>Each change of state is atomic. So a caller that ends an unsent attempt knows that no
 * connection will send it, and can report it as not executed.
 *
 * <p><b>A wait in the client says nothing about the server.</b> A call is <em>held back</em> while
 * it waits behind other calls of its connection, and remains so if it is sent with less than half
 * of its time. Its timeout then counts toward no breaker and no ejection, just like a wait for a
 * bulkhead in a pipeline. A server that hangs is still noticed: a call that is sent counts if the
 * server has responded to nothing since that call began.
 */
abstract class ClientCall extends DeadlineWheel.Timer implements CallScope.Child {
  /**
   * How much earlier a server may see a deadline pass, because of rounding and the drift of its
   * clock.
   */
  private static final long DEADLINE_TOLERANCE_NANOS = 5_000_000;

  private static final VarHandle STATE;

  static {
    try {
      STATE = MethodHandles.lookup().findVarHandle(ClientCall.class, "state", State.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private enum State {
    UNSENT,
    SENT,
    ENDED
  }

  /** Finds connections for calls, and keeps the calls that have none. */
  interface Router {
    /** Returns the time in nanoseconds. */
    long now();

    /** Fails a call whose deadline has passed while it waited for a connection. */
    void onDeadline(ClientCall call);

    /** Returns why there is no connection. */
    Failure notConnected();
  }

  /** The connection that a call was given to. */
  interface Carrier {
    /** Drops a call whose caller has stopped waiting. Called by any thread. */
    void forget(ClientCall call);

    /** Fails a call whose deadline has passed. */
    void onDeadline(ClientCall call);
  }

  private final Router router;
  private final RemoteMethod method;
  private final byte[] message;
  private final int length;
  private Metadata metadata;
  private final long startNanos;
  private final long deadlineNanos;
  private final int attempt;

  /** The endpoints of other attempts of the same call; null if there is no other one. */
  private final @Nullable TriedEndpoints tried;

  /** The handler that makes this call, or null. Cancelling the handler cancels the call. */
  private final @Nullable CallScope parent;

  /** The context of the caller, whose time limits learn about a request and about a wait. */
  private final CallContext context;

  /** Whether this attempt, or the first one, has ever waited behind other calls. */
  private volatile boolean wasQueued;

  /** Whether the server had responded to other calls between this call's start and its sending. */
  private volatile boolean isServerResponding;

  /** Written under this call's lock, until the call ends. */
  private volatile boolean isHeldBack;

  /** This attempt as its interceptors have seen it, or null. */
  private @Nullable InterceptedCall intercepted;

  private volatile State state = State.UNSENT;

  /** The assigned connection, or null. Volatile because a caller that gives up reads it. */
  private volatile @Nullable Carrier connection;

  /**
   * The latest load balancer lease. It is kept after closing, to name the endpoint in errors.
   * Volatile because a caller that gives up reads it while another thread may assign the call.
   */
  private volatile @Nullable Lease lease;

  /** How many times the call was taken back from a connection before the server read it. */
  int moves;

  /** The stream id on the connection, once the call is sent. */
  int stream;

  /** Reads the results of the server that has responded. Set before {@link #succeed}. */
  private @Nullable Decoder<Object> decoder;

  /** Set by the connection's thread before the call ends with a response. */
  Metadata responseMetadata = Metadata.empty();

  ClientCall(
      Router router,
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      long startNanos,
      long deadlineNanos,
      @Nullable CallScope parent) {
    this.router = router;
    this.method = method;
    this.message = message.array();
    this.length = message.size();
    this.metadata = metadata;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
    this.attempt = 1;
    this.tried = null;
    this.parent = parent;
    this.context = CallContext.current();
  }

  /** Creates another attempt of a call, with the same deadline. */
  ClientCall(ClientCall first, InterceptedCall intercepted, TriedEndpoints tried, long startNanos) {
    this.router = first.router;
    this.method = first.method;
    this.message = first.message;
    this.length = first.length;
    this.metadata = intercepted.metadata();
    this.startNanos = startNanos;
    this.deadlineNanos = first.deadlineNanos;
    this.attempt = intercepted.attempt();
    this.tried = tried;
    this.parent = first.parent;
    this.context = first.context;
    this.wasQueued = first.wasQueued;
    this.intercepted = intercepted;
  }

  /** Runs the interceptors for a first attempt, in the caller's thread. */
  final void intercept(ClientInterceptor[] interceptors) {
    if (interceptors.length > 0) {
      InterceptedCall firstAttempt = new InterceptedCall(this, attempt, metadata, null);
      firstAttempt.pass(interceptors);
      metadata = firstAttempt.metadata();
      intercepted = firstAttempt;
    }
  }

  final @Nullable InterceptedCall intercepted() {
    return intercepted;
  }

  /** Notifies the interceptors of the outcome of this attempt. */
  final void notifyInterceptors(@Nullable Throwable failure) {
    if (intercepted != null) {
      intercepted.end(failure, responseMetadata);
    }
  }

  /** Returns whether {@link #succeed} is finished with the bytes when it returns. */
  boolean readsInPlace() {
    return false;
  }

  /** Returns the streams of the call, or null if it is unary. */
  @Nullable Duplex duplex() {
    return null;
  }

  /** Receives the result, in the connection's thread and within a read batch. */
  abstract void succeed(ByteInput result);

  /** Receives the failure, in any thread. */
  abstract void fail(Failure failure);

  final RemoteMethod method() {
    return method;
  }

  final byte[] message() {
    return message;
  }

  final int length() {
    return length;
  }

  final Metadata metadata() {
    return metadata;
  }

  final long startNanos() {
    return startNanos;
  }

  final long deadlineNanos() {
    return deadlineNanos;
  }

  final int attempt() {
    return attempt;
  }

  final @Nullable TriedEndpoints tried() {
    return tried;
  }

  /** Returns whether this is an extra attempt of a hedge, which runs beside the first one. */
  final boolean isExtraAttempt() {
    return attempt > 1 && tried != null && tried.allowsOnlyOthers();
  }

  final @Nullable CallScope parent() {
    return parent;
  }

  final long nanosLeft() {
    return deadlineNanos - router.now();
  }

  /** Returns the exception that the caller gets for a failure of this attempt. */
  final RpcException exception(Failure failure, boolean stackTrace) {
    return exception(failure, stackTrace, -1);
  }

  final RpcException exception(Failure failure, boolean stackTrace, long messages) {
    long elapsed = router.now() - firstStartNanos();
    Attempt last =
        new Attempt(
            method.name(),
            method.isIdempotent(),
            method.signature().parameterStream() != null,
            server(),
            attempt,
            elapsed,
            messages);
    Failure excused = excuseIfQueued(failure);
    Failure explained =
        isDueToInheritedDeadline(excused)
            ? excused.withCause(new CancellationException("the caller's deadline has passed"))
            : excused;
    return new RpcException(explained, last, stackTrace);
  }

  /** Marks a failure that the wait in this client has caused. */
  private Failure excuseIfQueued(Failure failure) {
    if (!wasQueued || failure.cause() != null) {
      return failure;
    }
    // A queued call takes the place of one that has just timed out, whose handler may still run.
    boolean wasTooEarly =
        failure.code() == StatusCode.RESOURCE_EXHAUSTED
            && !failure.maybeExecuted()
            && isServerResponding;
    return wasTooEarly || (isHeldBack && failure.code() == StatusCode.DEADLINE_EXCEEDED)
        ? failure.withCause(new HeldBackException())
        : failure;
  }

  /** Records that the call waits behind other calls. Called by the connection's thread. */
  final void onQueued() {
    wasQueued = true;
    setHeldBack(true);
  }

  /**
   * Decides whether a call that is about to be written has a fair chance. Called by the
   * connection's thread.
   *
   * @param lastResponseNanos when the server last responded to any call of the connection
   */
  final void onSending(long now, long lastResponseNanos) {
    if (wasQueued) {
      isServerResponding = lastResponseNanos - firstStartNanos() > 0;
      setHeldBack(isServerResponding && now - firstStartNanos() > deadlineNanos - now);
    }
  }

  /** Also tells the caller's time limits, which may report the timeout before this call does. */
  private synchronized void setHeldBack(boolean value) {
    if (value == isHeldBack || hasEnded()) {
      return;
    }
    isHeldBack = value;
    if (value) {
      context.beginWait();
    } else {
      context.endWait();
    }
  }

  /**
   * Called once, after the call has ended. The lock waits for a concurrent {@link #setHeldBack}.
   */
  private synchronized void endWait() {
    if (isHeldBack) {
      context.endWait();
    }
  }

  private long firstStartNanos() {
    return tried == null ? startNanos : tried.startNanos();
  }

  /**
   * Returns whether the call failed at an inherited deadline that was shorter than the method's
   * timeout. {@code UNAVAILABLE} counts too, because it is the code of a call that has found no
   * connection by its deadline. A timeout reported long before the deadline does not count, because
   * it is the server's own.
   */
  private boolean isDueToInheritedDeadline(Failure failure) {
    return (failure.code() == StatusCode.DEADLINE_EXCEEDED
            || failure.code() == StatusCode.UNAVAILABLE)
        && failure.cause() == null
        && deadlineNanos - firstStartNanos() < method.timeoutNanos()
        && nanosLeft() <= DEADLINE_TOLERANCE_NANOS;
  }

  /** Returns what the caller gets: an exception that the method declares, or the general one. */
  final Throwable thrown(Failure failure, boolean stackTrace) {
    return method.formats().exceptionOf(failure, exception(failure, stackTrace));
  }

  /** Decodes the result, or throws an {@link RpcException} if it is malformed. */
  final @Nullable Object readResult(ByteInput bytes) {
    try {
      return Objects.requireNonNull(decoder).read(bytes);
    } catch (Throwable e) { // also an error thrown by the code of a type
      String reason = "the result cannot be decoded: " + e.getMessage();
      throw exception(Failure.of(StatusCode.INTERNAL, reason, e), false);
    }
  }

  /** Returns the endpoint of the last connection that the call was assigned to, or null. */
  final @Nullable Endpoint endpoint() {
    Lease latest = lease;
    return latest == null ? null : latest.endpoint();
  }

  private @Nullable InetSocketAddress server() {
    Endpoint endpoint = endpoint();
    return endpoint == null ? null : endpoint.address();
  }

  /** Gives the call to a connection. */
  final void assign(Lease newLease, Carrier newConnection) {
    if (attempt > 1) {
      newLease.markRetry();
    }
    lease = newLease;
    connection = newConnection;
    if (tried != null) {
      tried.add(newLease.endpoint());
    }
  }

  /** Removes the call from a connection that has not sent it, or whose server has not read it. */
  final void unassign() {
    STATE.compareAndSet(this, State.SENT, State.UNSENT);
    closeLease(Outcome.NONE);
    connection = null;
    moves++;
  }

  /** Marks the call as sent. Returns false if it has ended, and so must not be written. */
  final boolean tryMarkSent() {
    var enclosingLimit = context.attempt();
    if (enclosingLimit != null && !method.isIdempotent() && !hasEnded()) {
      enclosingLimit.forbidRetry();
    }
    return STATE.compareAndSet(this, State.UNSENT, State.SENT);
  }

  @Override
  public final boolean hasEnded() {
    return state == State.ENDED;
  }

  /** Reports the call's outcome to the load balancer; later reports change nothing. */
  final void closeLease(Outcome outcome) {
    Lease open = lease;
    if (open != null) {
      open.close(outcome);
    }
  }

  /**
   * Ends the call, and reports that to the load balancer and the statistics.
   *
   * @param failure null for a success
   * @return the previous state, which is {@code ENDED} if another thread was faster
   */
  private State end(@Nullable Failure failure, long now) {
    State previous = (State) STATE.getAndSet(this, State.ENDED);
    if (previous != State.ENDED) {
      if (wasQueued) {
        endWait();
      }
      closeLease(failure == null ? Outcome.SUCCESS : excuseIfQueued(failure).outcome());
      method
          .stats()
          .add(failure, now - startNanos, intercepted == null ? null : intercepted.spanExecutor());
    }
    return previous;
  }

  final void onResult(Decoder<Object> results, ByteInput result, long now) {
    if (end(null, now) != State.ENDED) {
      decoder = results;
      succeed(result);
    }
  }

  /** Ends the call with a failure that the server has sent. */
  final void onErrorReply(Failure failure, long now) {
    // A request that makes each handler throw must not get all servers ejected.
    Outcome outcome =
        failure.code() == StatusCode.UNKNOWN ? Outcome.NONE : excuseIfQueued(failure).outcome();
    Objects.requireNonNull(lease).closeWithErrorReply(outcome);
    onFailure(failure, now);
  }

  final void onFailure(Failure failure, long now) {
    if (end(failure, now) != State.ENDED) {
      fail(failure);
    }
  }

  /** Ends the call because its caller no longer waits. Called by any thread. */
  @Override
  public final void abandon(Failure failure) {
    State previous =
        hasEnded()
            ? State.ENDED // The usual case, which needs no reading of the clock.
            : end(failure, router.now());
    if (previous != State.ENDED) {
      Carrier carrier = connection;
      if (carrier != null) {
        carrier.forget(this);
      }
      fail(previous == State.UNSENT ? failure.neverSent() : failure);
    }
  }

  @Override
  protected final void onDeadline() {
    Carrier carrier = connection;
    if (carrier != null) {
      carrier.onDeadline(this);
    } else {
      router.onDeadline(this);
    }
  }

  /** Returns the failure for a caller that has waited until the deadline. */
  final Failure timeOut() {
    return connection == null ? router.notConnected() : Failure.NO_RESPONSE;
  }
}
