package io.ashlar.rpc.client;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.ClientInterceptor;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Attempt;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.stream.Duplex;
import io.ashlar.rpc.wire.StatusCodes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call.
 *
 * <p>Several threads may want to end it: the connection's thread with a response, the timer, or a
 * caller that gives up. The first one wins ({@link #tryEnd}) and closes the lease, and the others
 * do nothing.
 *
 * <p>Until it is sent, an attempt may move from one connection to another. It has at most one owner
 * at a time, which alone may access its mutable fields: the thread that looks for a connection, the
 * queue of calls that wait for one, or the connection.
 */
abstract class ClientCall extends DeadlineWheel.Timer implements CallScope.Child {
  private static final VarHandle ENDED;

  static {
    try {
      ENDED = MethodHandles.lookup().findVarHandle(ClientCall.class, "ended", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** Finds connections for calls, and keeps the calls that have none. */
  interface Router {
    /** Returns the time in nanoseconds. */
    long now();

    /** A call has waited for a connection until its deadline. */
    void onDeadline(ClientCall call);

    /** Returns why there is no connection. */
    Failure notConnected();
  }

  /** The connection that a call was given to. */
  interface Carrier {
    /** The caller no longer waits. Called by any thread. */
    void forget(ClientCall call);

    /** The deadline of a call has passed. */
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

  /** The handler that makes the call and with which it ends, or null. */
  private final @Nullable CallScope parent;

  /** This attempt as its interceptors have seen it, or null. */
  private @Nullable InterceptedCall intercepted;

  private volatile boolean ended;

  /** Read by a caller that gives up. */
  private volatile @Nullable Carrier connection;

  /** Whether a connection keeps the call back, so that it certainly was not sent. */
  private volatile boolean held;

  /** The last one, also after it was closed. */
  private @Nullable Lease lease;

  /** The number of connections that did not send the call. */
  int moves;

  /** The number on the connection, once the call is sent. */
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
    this.intercepted = intercepted;
  }

  /** Runs the interceptors for a first attempt, in the caller's thread. */
  final void intercept(ClientInterceptor[] interceptors) {
    if (interceptors.length > 0) {
      InterceptedCall seen = new InterceptedCall(this, attempt, metadata, null);
      seen.pass(interceptors);
      metadata = seen.metadata();
      intercepted = seen;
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
    long elapsed = router.now() - (tried == null ? startNanos : tried.startNanos());
    Attempt last =
        new Attempt(
            method.name(),
            method.isIdempotent(),
            method.signature().parameterStream() != null,
            server(),
            attempt,
            elapsed,
            messages);
    return new RpcException(failure, last, stackTrace);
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

  /** The server of the last connection that the call was given to. */
  final @Nullable Endpoint endpoint() {
    return lease == null ? null : lease.endpoint();
  }

  private @Nullable InetSocketAddress server() {
    Endpoint endpoint = endpoint();
    return endpoint == null ? null : endpoint.address();
  }

  /** Gives the call to a connection. */
  final void assign(Lease newLease, Carrier newConnection) {
    lease = newLease;
    connection = newConnection;
    if (tried != null) {
      tried.add(newLease.endpoint());
    }
  }

  /** Removes the call from a connection that has not sent it. */
  final void unassign(Outcome outcome) {
    closeLease(outcome);
    connection = null;
    moves++;
  }

  /** Called when a connection has no capacity for the call. */
  final void hold() {
    held = true;
  }

  /**
   * Called before the call is sent, unless it {@linkplain #hasEnded has ended} meanwhile. A caller
   * that gives up ends the call first and then looks whether it is held. So if it finds the call
   * held, the connection finds it ended, and does not send it.
   */
  final void release() {
    if (held) {
      held = false;
    }
  }

  @Override
  public final boolean hasEnded() {
    return ended;
  }

  final boolean tryEnd() {
    return !ended && ENDED.compareAndSet(this, false, true);
  }

  /** Reports what became of the call to the load balancer; later reports change nothing. */
  final void closeLease(Outcome outcome) {
    Lease open = lease;
    if (open != null) {
      open.close(outcome);
    }
  }

  private void count(@Nullable StatusCode code, long now) {
    method.stats().add(code, now - startNanos, intercepted == null ? null : intercepted.span());
  }

  final void onResult(Decoder<Object> results, ByteInput result, long now) {
    if (tryEnd()) {
      decoder = results;
      closeLease(Outcome.SUCCESS);
      count(null, now);
      succeed(result);
    }
  }

  final void onFailure(Failure failure, long now) {
    if (tryEnd()) {
      // A request that makes each handler throw must not get all servers ejected.
      closeLease(
          failure.code() == StatusCode.UNKNOWN
              ? Outcome.NONE
              : StatusCodes.outcomeOf(failure.code()));
      count(failure.code(), now);
      fail(failure);
    }
  }

  /**
   * Ends the call because its caller no longer waits. Called by any thread. A call without a
   * connection was not sent, and will not be, because it has ended.
   */
  @Override
  public final void abandon(Failure failure) {
    if (tryEnd()) {
      long now = router.now();
      closeLease(StatusCodes.outcomeOf(failure.code()));
      count(failure.code(), now);
      Carrier present = connection;
      boolean isUnsent = present == null || held;
      if (present != null) {
        present.forget(this);
      }
      fail(isUnsent ? failure.neverSent() : failure);
    }
  }

  @Override
  protected final void onDeadline() {
    Carrier present = connection;
    if (present != null) {
      present.onDeadline(this);
    } else {
      router.onDeadline(this);
    }
  }

  /** Returns what a caller learns that has waited until the deadline. */
  final Failure timeOut() {
    return connection == null ? router.notConnected() : Failure.NO_RESPONSE;
  }
}
