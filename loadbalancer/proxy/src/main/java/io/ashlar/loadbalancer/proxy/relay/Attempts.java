package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.config.HealthConfig;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.upstream.Requester;
import io.ashlar.loadbalancer.proxy.upstream.ServerPool;
import io.ashlar.loadbalancer.proxy.upstream.ServerStream;
import io.ashlar.resilience.Outcome;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to the servers of a cluster, and reports each outcome for their health.
 *
 * <p>Every send passes {@link #send} and is counted. A retry is safe if the server has certainly
 * not processed the request, or if the method is idempotent. A safe retry is made until the route's
 * {@code retries} are used up. One more is allowed when a pooled connection turns out to have
 * ended, because that is not a server failure. So a request is sent at most {@code retries + 2}
 * times, whatever the servers do.
 */
final class Attempts {
  /** See {@link #isOverdueProbe}. */
  private static final long MAX_PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ProxyLoop loop;
  private final Cluster cluster;
  private final Requester requester;
  private final String client;
  private final ReplayBuffer body = new ReplayBuffer();
  private int retriesLeft;
  private boolean hasStaleConnectionRetry = true;
  private int attemptCount;

  /** The ids of the servers that have failed. */
  private List<String> tried = List.of();

  /** Describes the attempts that have failed, for the access log. */
  private String history = "";

  // The current attempt.
  private @Nullable Lease lease;
  private @Nullable Member lastServer;
  private boolean isConnectionReused;
  private long startNanos;

  /** The time until the response head arrived, or -1 while it has not. */
  private long latencyNanos = -1;

  Attempts(ProxyLoop loop, Cluster cluster, Requester requester, String client, int retries) {
    this.loop = loop;
    this.cluster = cluster;
    this.requester = requester;
    this.client = client;
    this.retriesLeft = retries;
  }

  Cluster cluster() {
    return cluster;
  }

  int count() {
    return attemptCount;
  }

  int heldBytes() {
    return body.heldBytes();
  }

  /** Returns the id of the latest server, or an empty string. */
  String serverId() {
    return lastServer == null ? "" : lastServer.endpoint().id();
  }

  /** Returns the detail of the last attempt, preceded by the failures of the earlier ones. */
  String describe(String detail) {
    return history.isEmpty() ? detail : detail.isEmpty() ? history : history + "; " + detail;
  }

  /** Makes the first attempt. Returns false if there is no server. */
  boolean start() {
    boolean found = selectServer();
    if (found) {
      send();
    }
    return found;
  }

  /** Selects the server for the next attempt. Returns false if there is no server. */
  private boolean selectServer() {
    RequestHead request = requester.request();
    String preferred = cluster.stickyServer(request);
    String key = cluster.config().key().of(request, client);
    Lease next = cluster.lease(key, preferred, tried);
    if (next != null) {
      if (attemptCount > 0) {
        next.markRetry();
      }
      lease = next;
      lastServer = next.member();
    }
    return next != null;
  }

  private void send() {
    isConnectionReused = false;
    startNanos = loop.context().nanoTime();
    ServerPool pool = loop.pools().of(cluster, Objects.requireNonNull(lastServer));
    if (attemptCount++ > 0) {
      cluster.stats().retried();
    }
    // After one idle connection has been stale, others are likely to be stale too.
    if (hasStaleConnectionRetry) {
      pool.connect(requester);
    } else {
      pool.reconnect(requester);
    }
  }

  /** Sends the part of the body that earlier attempts have consumed. */
  void onConnected(ServerStream stream, boolean isReused) {
    isConnectionReused = isReused;
    body.writeTo(stream);
  }

  /**
   * Keeps a part of the body if a retry could need it. Only HTTP/2 can prove that a sent request
   * was not processed.
   */
  void onRequestBody(ByteBuf input, int length) {
    RequestHead request = requester.request();
    if (request.body().bytes() <= ReplayBuffer.MAX_BYTES
        && (request.isIdempotent() || cluster.config().protocol().http2())) {
      body.append(input, length);
    } else {
      body.discard();
    }
  }

  void onHead(long now) {
    latencyNanos = Math.max(0, now - startNanos);
    body.discard();
  }

  /**
   * Returns whether the current attempt is the probe of a half-open circuit, and should report its
   * outcome before it ends. The breaker admits only one probe, and counts it as a failure if it
   * takes too long. So tunnels and event streams would keep the circuit from closing.
   */
  boolean isOverdueProbe(long now) {
    return lease != null
        && now - startNanos >= MAX_PROBE_NANOS
        && cluster.isTripped(lease.member());
  }

  /**
   * Ends an attempt that has failed, and makes the next one if that is allowed. Returns whether a
   * retry was started.
   */
  boolean retryAfter(Cause cause, String detail) {
    String failure =
        "retried after "
            + cause.label()
            + " of "
            + serverId()
            + (detail.isEmpty() ? "" : ": " + detail);
    if (!prepareRetry(cause, detail)) {
      return false;
    }
    history = describe(failure);
    send();
    return true;
  }

  private boolean prepareRetry(Cause cause, String detail) {
    if (cause.status() < 500) {
      return false; // The request itself is at fault.
    }
    boolean isSafe =
        body.isComplete() && (cause.isUnprocessed() || requester.request().isIdempotent());
    boolean wasDeclined = cause == Cause.SERVER_GOING_AWAY || cause == Cause.STREAM_REFUSED;
    boolean wasStale = wasDeclined || (isConnectionReused && cause == Cause.SERVER_CLOSED);
    if (isSafe && wasStale && hasStaleConnectionRetry) {
      hasStaleConnectionRetry = false;
      return true;
    }
    reportFailure(cause, detail);
    if (!isSafe || retriesLeft-- <= 0) {
      return false;
    }
    tried = Stream.concat(tried.stream(), Stream.of(serverId())).toList();
    // A request that has reached no server adds no load, so it needs no budget.
    boolean needsNoBudget = cause.isUnreachable() || cause == Cause.SERVER_GOING_AWAY;
    if (!needsNoBudget && !cluster.retryBudget().tryWithdraw()) {
      return false;
    }
    return selectServer() || (wasDeclined && selectAnyServer());
  }

  private boolean selectAnyServer() {
    tried = List.of();
    return selectServer();
  }

  /** Ends the current attempt with a failure of its server. */
  void reportFailure(Cause cause, String detail) {
    HealthConfig.Failures failures = cluster.config().health().failures();
    boolean isTimeout = cause.status() == 504;
    reportFailure(
        isTimeout ? Outcome.TIMEOUT : Outcome.FAILURE,
        cause.isUnreachable() || (isTimeout ? failures.timeouts() : failures.errors()),
        cause.label() + (detail.isEmpty() ? "" : ": " + detail));
  }

  private void reportFailure(Outcome outcome, boolean countsAgainstServer, String description) {
    if (cluster.config().protocol().http2() && requester.request().upgrade() != null) {
      // The client has made the proxy use HTTP/1.1, which a healthy server need not understand.
      close(Outcome.NONE);
      return;
    }
    cluster.noteFailure(Objects.requireNonNull(lastServer).endpoint(), description);
    closeWithErrorReply(countsAgainstServer ? outcome : Outcome.NONE);
  }

  /**
   * Ends the current attempt after a complete response.
   *
   * @param status differs from the HTTP status if a gRPC call has failed
   * @param isGrpcError whether a gRPC call has ended with any code other than OK
   */
  void onResponse(int status, boolean isGrpcError) {
    if (lease == null) {
      return; // An overdue probe has been reported already.
    }
    boolean countsAgainstServer =
        status >= 300 && cluster.config().health().failures().statuses().contains(status);
    if (countsAgainstServer || HealthConfig.Failures.isServerError(status)) {
      reportFailure(Outcome.FAILURE, countsAgainstServer, "status " + status);
      return;
    }
    cluster.retryBudget().onSuccess();
    if (status >= 400 || isGrpcError) {
      closeWithErrorReply(Outcome.SUCCESS);
    } else {
      close(Outcome.SUCCESS);
    }
  }

  /** Ends an attempt without an outcome, which says nothing about its server. */
  void close() {
    close(Outcome.NONE);
  }

  private void close(Outcome outcome) {
    Lease currentLease = lease;
    lease = null;
    if (currentLease == null) {
      return;
    }
    if (latencyNanos < 0) {
      currentLease.close(outcome);
    } else {
      currentLease.close(outcome, latencyNanos);
    }
  }

  private void closeWithErrorReply(Outcome outcome) {
    Lease currentLease = lease;
    lease = null;
    if (currentLease != null) {
      currentLease.closeWithErrorReply(
          outcome,
          latencyNanos < 0 ? Math.max(0, loop.context().nanoTime() - startNanos) : latencyNanos);
    }
  }
}
