package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.cluster.Affinity;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.log.AccessEntry;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.log.Recorder;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.GrpcStatus;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.route.Action;
import io.ashlar.loadbalancer.proxy.route.Route;
import io.ashlar.loadbalancer.proxy.upstream.Requester;
import io.ashlar.loadbalancer.proxy.upstream.ServerStream;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response, between a {@link ClientStream} and a {@link ServerStream} of any
 * HTTP version. Confined to the event loop of the client's connection, which also owns the
 * server's.
 *
 * <p><b>Back-pressure.</b> Nothing is queued here. Each side passes on a body only while the other
 * side accepts it.
 *
 * <p><b>Retries.</b> {@link Attempts} selects the servers, and decides whether a failed request is
 * sent again.
 *
 * <p><b>One exit.</b> Every exchange ends in {@link #finish}, which logs and counts it with its
 * cause.
 */
public final class Exchange implements Requester, Runnable {
  /** The approximate size of the objects of a request, on both sides. */
  private static final int BASE_BYTES = 4 << 10;

  private enum State {
    NEW,
    /** Waits for a permit of the cluster. */
    QUEUED,
    CONNECTING,
    /** The request's head is sent, and the response has not begun. */
    WAITING,
    RESPONDING,
    /** After status 101: bytes pass in both directions. */
    TUNNEL,
    DONE
  }

  private final ClientStream client;
  private final ProxyLoop loop;
  private final Router router;
  private final RequestContext context;
  private final long startNanos;

  private State state = State.NEW;
  private boolean isRequestSent;
  private boolean isResponseLengthKnown;
  private boolean isTunnelInputEnded;
  private boolean isTunnelOutputEnded;
  private long deadline;

  /** Null while the request belongs to no cluster. */
  private @Nullable Attempts attempts;

  private @Nullable ServerStream server;

  /** Ends the wait for a connection. */
  private Runnable cancelConnecting = () -> {};

  /** 0 before the response has begun. */
  private int status;

  /** The status for health, metrics and the log, which includes the failures of gRPC. */
  private int effectiveStatus;

  private boolean isGrpcError;

  private long requestBytes;
  private long responseBytes;

  public Exchange(ClientStream client, RequestHead request) {
    this.client = client;
    this.loop = client.session().loop();
    this.router = loop.context().router();
    this.context =
        new RequestContext(
            request,
            client.session().peer(),
            router.settings(),
            request.isParsed() ? router.route(request) : null);
    this.startNanos = loop.context().nanoTime();
    loop.resources().memory().mayGrow(heldBytes());
  }

  /** Returns the memory of the request and of its server's side. */
  public long heldBytes() {
    return BASE_BYTES
        + 2L * request().headers().headBytes()
        + (attempts == null ? 0 : attempts.heldBytes())
        + (server == null ? 0 : server.heldBytes());
  }

  // ---- Routing

  /**
   * Applies the limits and the route.
   *
   * @param admission the result of the connection limits
   */
  public void begin(Cause admission) {
    LocalResponse local =
        admission == Cause.NONE
            ? LocalResponse.intercept(context, router, client.session())
            : LocalResponse.retryAfter(admission, 1);
    if (local != null) {
      respond(local);
    } else if (route().action() instanceof Action.Forward forward) {
      Cluster cluster = router.cluster(forward, request());
      attempts = new Attempts(loop, cluster, this, context.sender().client(), route().retries());
      state = State.QUEUED;
      switch (cluster.limit().acquire(this)) {
        case NOW -> onPermit();
        case LATER -> extendDeadline();
        case NEVER -> reject(Cause.QUEUE_FULL, "");
      }
    }
  }

  /** Called by any thread when a queued request gets its permit. */
  @Override
  public void run() {
    loop.resources().eventLoop().execute(this::onPermit);
  }

  private void onPermit() {
    if (state == State.DONE) {
      attempts().cluster().limit().release();
    } else {
      state = State.CONNECTING;
      if (!attempts().start()) {
        reject(Cause.NO_SERVER, attempts().cluster().describeServers());
      }
    }
  }

  private Attempts attempts() {
    return Objects.requireNonNull(attempts);
  }

  private Route route() {
    return Objects.requireNonNull(context.route());
  }

  // ---- The request

  @Override
  public RequestHead request() {
    return context.request();
  }

  @Override
  public String target() {
    return context.target();
  }

  @Override
  public String authority() {
    return Objects.requireNonNullElse(route().rewriteHost(), request().authority());
  }

  @Override
  public void writeRequestFields(HeadBytes out, String authority) {
    context.writeRequestFields(
        out,
        authority,
        client.isMultiplexed() ? "2" : request().isHttp11() ? "1.1" : "1.0",
        loop.context().name());
  }

  @Override
  public boolean isDone() {
    return state == State.DONE;
  }

  public boolean isTunnel() {
    return state == State.TUNNEL;
  }

  public boolean isRequestSent() {
    return isRequestSent;
  }

  @Override
  public void onConnecting(Runnable cancel) {
    cancelConnecting = cancel;
  }

  @Override
  public void onConnected(ServerStream stream, boolean reused) {
    cancelConnecting = () -> {};
    server = stream;

    state = State.WAITING;
    isRequestSent = false;
    attempts().onConnected(stream, reused);
    if (request().body().is(BodyLength.Kind.NONE)) {
      onRequestEnd(Headers.NONE);
    } else {
      extendDeadline();
      client.resumeRequest();
    }
  }

  @Override
  public void onServerWritable() {
    client.resumeRequest();
  }

  /** Returns whether the client's side may pass on a part of the body, or its end. */
  public boolean acceptsRequest() {
    return server != null && (!isRequestSent || state == State.TUNNEL) && server.isWritable();
  }

  public void onRequestBody(ByteBuf input, int length) {
    if (!isRequestSent) {
      attempts().onRequestBody(input, length);
      requestBytes += length;
    }
    if (requestBytes > route().maxBodyBytes()) {
      respond(LocalResponse.bodyTooLarge(route()));
    } else {
      extendDeadline();
      client.session().recordProgress(length);
      Objects.requireNonNull(server).writeBody(input, length);
    }
  }

  public void onRequestEnd(Headers trailers) {
    isRequestSent = true;
    if (state == State.WAITING) {
      long routeNanos = route().responseTimeoutNanos();
      deadline =
          loop.deadline(
              routeNanos == 0 ? attempts().cluster().config().responseTimeoutNanos() : routeNanos);
    }
    Objects.requireNonNull(server).end(route().requestHeaders().filter(trailers));
  }

  /** Passes on the end of the client's data in a tunnel. The server may continue to send. */
  public void onTunnelInputEnd() {
    if (!isTunnelInputEnded) {
      isTunnelInputEnded = true;
      extendDeadline();
      Objects.requireNonNull(server).shutdownOutput();
    }
  }

  public void flushRequest() {
    if (server != null) {
      server.flush();
    }
  }

  // ---- The response

  public void writeResponseFields(HeadBytes out, ResponseHead head, BodyLength body) {
    Affinity affinity =
        attempts == null || head.isInterim() || state == State.DONE
            ? null
            : attempts.cluster().affinity();
    if (affinity != null) {
      affinity.write(out, request(), attempts().serverId(), context.sender().isSecure());
    }
    context.writeResponseFields(out, head, body);
  }

  public void onClientWritable() {
    if (server != null) {
      server.resumeResponse();
    }
  }

  @Override
  public boolean acceptsResponse() {
    return client.isWritable();
  }

  @Override
  public void onInterim(ResponseHead head) {
    client.writeHead(head, BodyLength.NONE, false);
  }

  @Override
  public void onHead(ResponseHead head, BodyLength body) {
    long now = loop.context().nanoTime();
    status = head.status();
    isResponseLengthKnown = body.isKnown();
    state = status == 101 ? State.TUNNEL : State.RESPONDING;
    effectiveStatus = GrpcStatus.asHttpStatus(head.headers(), status);
    loop.resources().memory().mayGrow(head.headers().headBytes());
    attempts().onHead(now);
    deadline = now + maxIdleNanos();
    isGrpcError |= GrpcStatus.isError(head.headers());
    client.writeHead(head, body, false);
    if (state == State.TUNNEL) {
      client.resumeRequest();
    }
  }

  @Override
  public void onBody(ByteBuf input, int length) {
    responseBytes += length;
    client.session().recordProgress(length);
    extendDeadline();
    client.writeBody(input, length);
  }

  @Override
  public void onTunnelOutputEnd() {
    isTunnelOutputEnded = true;
    extendDeadline();
    client.shutdownOutput();
  }

  @Override
  public void flushResponse() {
    client.flush();
  }

  @Override
  public void onEnd(Headers trailers) {
    server = null;
    effectiveStatus = GrpcStatus.asHttpStatus(trailers, effectiveStatus);
    isGrpcError |= GrpcStatus.isError(trailers);
    attempts().onResponse(effectiveStatus, isGrpcError);
    client.session().recordProgress(BASE_BYTES); // Small requests are progress too.

    // This comes first, so that a client with a response finds it in the metrics.
    finish(effectiveStatus, Cause.NONE, effectiveStatus == status ? "" : "from grpc-status");
    client.end(route().responseHeaders().filter(trailers));
  }

  // ---- Failures

  @Override
  public void onFailure(Cause cause, String detail) {
    if (state == State.DONE) {
      return;
    }
    server = null;
    state = State.CONNECTING;
    Cause reason = status == 0 ? cause : Cause.TRUNCATED_RESPONSE;
    if (!attempts().retryAfter(reason, detail)) {
      reject(reason, detail);
    }
  }

  /** A half-closed tunnel gets the shorter of both timeouts, because one side may be gone. */
  private long maxIdleNanos() {
    if (state != State.TUNNEL) {
      return route().timeoutNanos();
    }
    long tunnelNanos = loop.timeouts().tunnelNanos();
    return isTunnelInputEnded || isTunnelOutputEnded
        ? Math.min(tunnelNanos, route().timeoutNanos())
        : tunnelNanos;
  }

  /** Extends the deadline, because the exchange makes progress. */
  private void extendDeadline() {
    deadline = loop.deadline(maxIdleNanos());
  }

  /**
   * Enforces the deadline. A server that waits for the client is not blamed. Connecting has its own
   * time limits.
   */
  public void check(long now) {
    if (attempts != null && attempts.isOverdueProbe(now)) {
      if (status != 0) {
        attempts.onResponse(effectiveStatus, isGrpcError);
      } else if (acceptsRequest()) {
        attempts.close(); // A slow upload says nothing about the server.
      }
    }
    if (now - deadline < 0) {
      return;
    }
    switch (state) {
      case QUEUED -> reject(Cause.QUEUE_TIMEOUT, "");
      case WAITING -> {
        if (acceptsRequest()) {
          reject(Cause.REQUEST_TIMEOUT, "");
        } else {
          Objects.requireNonNull(server).abort();
          onFailure(Cause.RESPONSE_TIMEOUT, "");
        }
      }
      case RESPONDING -> {
        // A stream of events may have nothing to say, so its silence is not a failure.
        if (acceptsResponse() && isRequestSent && isResponseLengthKnown) {
          attempts().reportFailure(Cause.STREAM_TIMEOUT, "");
        }
        reject(acceptsResponse() ? Cause.STREAM_TIMEOUT : Cause.CLIENT_READ_TIMEOUT, "");
      }
      case TUNNEL -> reject(Cause.TUNNEL_TIMEOUT, "");
      case NEW, CONNECTING, DONE -> {}
    }
  }

  public void onMalformedRequest(MalformedMessageException e) {
    respond(LocalResponse.malformed(e.status(), String.valueOf(e.getMessage())));
  }

  public void reject(Cause cause, String detail) {
    respond(LocalResponse.error(cause, detail));
  }

  /** Ends the exchange with a response of the proxy, or with a reset if another one has begun. */
  private void respond(LocalResponse local) {
    if (status != 0) {
      cancel(local.cause(), local.detail());
      client.reset();
    } else if (state != State.DONE) {
      responseBytes = local.sentBytes(request().method());
      finish(local.head().status(), local.cause(), local.detail());
      local.writeTo(client, request().method());
    }
  }

  /** Ends the exchange without writing to the client. */
  public void cancel(Cause cause, String detail) {
    if (state == State.TUNNEL && cause == Cause.CLIENT_CLOSED) {
      attempts().onResponse(status, isGrpcError); // the usual end of a tunnel
      finish(status, Cause.NONE, "");
    } else if (status == 0 || cause.status() == Cause.CLIENT_CLOSED.status()) {
      finish(status == 0 ? cause.status() : status, cause, detail);
    } else {
      // A truncated response is never counted as a success.
      finish(
          cause.status(),
          cause,
          "reset after status " + status + (detail.isEmpty() ? "" : ": " + detail));
    }
  }

  /** Releases everything that the exchange holds, and records it. */
  private void finish(int finalStatus, Cause cause, String detail) {
    State before = state;
    if (before == State.DONE) {
      return;
    }
    state = State.DONE;
    cancelConnecting.run();
    if (server != null) {
      server.abort();
      server = null;
    }
    Recorder recorder = loop.context().recorder();
    Attempts tries = attempts;
    if (tries != null) {
      tries.close();
      if (before == State.QUEUED) {
        tries.cluster().limit().cancel(this);
      } else {
        tries.cluster().limit().release();
      }
    }
    long nanos = loop.context().nanoTime() - startNanos;
    (tries == null ? recorder.local() : tries.cluster().stats())
        .finished(finalStatus, nanos, context.sampledTraceId());
    if (recorder.needsEntry(cause)) {
      recorder.record(
          new AccessEntry(
              context.sender().client(),
              client.protocol(),
              request(),
              context.requestId(),
              context.traceparent(),
              tries == null ? "" : tries.cluster().name(),
              tries == null ? "" : tries.serverId(),
              finalStatus,
              responseBytes,
              nanos,
              tries == null ? 0 : tries.count(),
              cause,
              tries == null ? detail : tries.describe(detail)));
    }
  }
}
