package io.ashlar.rpc;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.timer.DeadlineWheel;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call.
 *
 * <p>Several threads may want to end it: the connection's with an answer, the timer, a caller that
 * no longer waits. The first one wins ({@link #tryEnd}) and closes the lease, and the others do
 * nothing.
 *
 * <p>Until it is sent, an attempt may move from one connection to another. It is in at most one
 * place at a time, whose thread owns the fields that are not final: the thread that looks for a
 * connection, the room of those that wait for one, or the connection.
 */
abstract class ClientCall extends DeadlineWheel.Timer {
  private static final VarHandle ENDED;

  static {
    try {
      ENDED = MethodHandles.lookup().findVarHandle(ClientCall.class, "ended", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final RemoteMethod method;
  private final byte[] message;
  private final int length;
  private final Metadata metadata;
  private final long startNanos;
  private final long deadlineNanos;
  private final int attempt;

  /** The endpoints of other attempts of the same call; null if there is no other one. */
  private final @Nullable TriedEndpoints tried;

  /** The handler that makes the call and with which it ends, or null. */
  private final @Nullable ServedCall parent;

  private volatile boolean ended;

  /** Read by a caller that gives up. */
  private volatile @Nullable ClientConnection connection;

  /** Whether a connection keeps the call back, so that it certainly was not sent. */
  private volatile boolean held;

  /** The last one, also after it was closed. */
  private @Nullable Lease lease;

  /** The number of connections that did not send the call. */
  int moves;

  /** The number on the connection, once the call is sent. */
  int stream;

  ClientCall(
      RemoteMethod method,
      ByteOutput message,
      Metadata metadata,
      long startNanos,
      long deadlineNanos) {
    this.method = method;
    this.message = message.array();
    this.length = message.size();
    this.metadata = metadata;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
    this.attempt = 1;
    this.tried = null;
    this.parent = ServedCall.current();
  }

  /** Creates another attempt of a call, with the same deadline. */
  ClientCall(ClientCall first, TriedEndpoints tried, long startNanos) {
    this.method = first.method;
    this.message = first.message;
    this.length = first.length;
    this.metadata = first.metadata;
    this.startNanos = startNanos;
    this.deadlineNanos = first.deadlineNanos;
    this.attempt = tried.nextAttempt();
    this.tried = tried;
    this.parent = first.parent;
  }

  /** Receives the result, in the connection's thread; the bytes are valid during this call. */
  abstract void succeed(ByteInput result);

  /** Receives the failure, in any thread. */
  abstract void fail(Failure failure);

  final RemoteMethod method() {
    return method;
  }

  /** Returns whether the caller does not wait for the end. */
  final boolean isOneWay() {
    return method.style() == CallStyle.ONE_WAY;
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

  final @Nullable ServedCall parent() {
    return parent;
  }

  /** Returns the time since the beginning of the first attempt. */
  final long elapsedNanos() {
    return method.client().now() - (tried == null ? startNanos : tried.startNanos());
  }

  /** The server of the last connection that the call was given to. */
  final @Nullable Endpoint endpoint() {
    return lease == null ? null : lease.endpoint();
  }

  final @Nullable InetSocketAddress server() {
    Endpoint endpoint = endpoint();
    return endpoint == null ? null : endpoint.address();
  }

  /** Gives the call to a connection. */
  final void assign(Lease newLease, ClientConnection newConnection) {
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

  /** Called when a connection has no room for the call. */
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

  final boolean hasEnded() {
    return ended;
  }

  final boolean tryEnd() {
    return !ended && ENDED.compareAndSet(this, false, true);
  }

  /** Reports what became of the call to the load balancer; later reports change nothing. */
  final void closeLease(Outcome outcome) {
    Lease open = lease;
    if (open != null) {
      Leases.close(open, outcome);
    }
  }

  final void onResult(ByteInput result, long now) {
    if (tryEnd()) {
      closeLease(Outcome.SUCCESS);
      method.stats().add(null, now - startNanos);
      succeed(result);
    }
  }

  final void onFailure(Failure failure, long now) {
    if (tryEnd()) {
      closeLease(failure.code().outcome());
      method.stats().add(failure.code(), now - startNanos);
      fail(failure);
    }
  }

  /**
   * Ends the call because its caller no longer waits. Called by any thread. A call without a
   * connection was not sent, and will not be, because it has ended.
   */
  final void abandon(Failure failure) {
    if (tryEnd()) {
      long now = method.client().now();
      closeLease(failure.code().outcome());
      method.stats().add(failure.code(), now - startNanos);
      ClientConnection present = connection;
      boolean isUnsent = present == null || held;
      if (present != null) {
        present.forget(this);
      }
      fail(isUnsent ? failure.neverSent() : failure);
    }
  }

  @Override
  protected final void onDeadline() {
    ClientConnection present = connection;
    if (present != null) {
      present.onDeadline(this);
    } else {
      method.client().onDeadline(this);
    }
  }

  /** Returns what a caller learns that has waited until the deadline. */
  final Failure timeOut() {
    return connection == null ? method.client().notConnected() : Failure.NO_ANSWER;
  }
}
