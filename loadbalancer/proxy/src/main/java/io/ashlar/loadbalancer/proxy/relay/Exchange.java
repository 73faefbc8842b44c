package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.cluster.Affinity;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.config.ListenerConfig;
import io.ashlar.loadbalancer.proxy.log.AccessEntry;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.log.Recorder;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeadScanner;
import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.message.Sender;
import io.ashlar.loadbalancer.proxy.route.Action;
import io.ashlar.loadbalancer.proxy.route.Route;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * One request and its response, between a {@link ClientStream} and a {@link ServerStream} of any HTTP version. Confined to the event loop of the client's connection, which also owns the server's.
 *
 * <p><b>Back-pressure.</b> Nothing is queued here. Each side passes on a body only while the other side accepts it.
 *
 * <p><b>Retries.</b> If a server fails before its response has begun, the request goes to another one, unless a part of its body has been sent, or it could take effect twice.
 *
 * <p><b>One exit.</b> Every exchange ends in {@link #finish}, which logs and counts it with its cause.
 */
final class Exchange implements Requester, Runnable {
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

  private enum Upload {
    NOT_STARTED,
    /** A part of the body is sent. The proxy keeps no copy for a retry. */
    PARTIAL,
    COMPLETE
  }

  private final ClientStream client;
  private final ProxyLoop loop;
  private final Router router;
  private final RequestContext context;
  private final long startNanos;

  private State state = State.NEW;
  private Upload upload = Upload.NOT_STARTED;
  private long deadline;

  /** Null while the request belongs to no cluster. */
  private @Nullable Attempts attempts;

  private @Nullable ServerStream server;

  /** Whether the server's connection has carried other requests, and so may have been closed as idle. */
  private boolean isReused;

  /** 0 before the response has begun. */
  private int status;

  private long requestBytes;
  private long responseBytes;

  /** Describes the failure that has caused a retry. */
  private String retried = "";

  Exchange(ClientStream client, RequestHead request) {
    this.client = client;
    this.loop = client.session().loop();
    this.router = loop.context().router();
    this.context = new RequestContext(request, client.session().peer(), router.settings(), request.isParsed() ? router.route(request) : null);
    this.startNanos = loop.context().nanoTime();
  }

  // ---- Routing

  /**
   * Applies the limits and the route.
   *
   * @param admission the result of the connection limits
   */
  void begin(Cause admission) {
    Route route = context.route();
    Sender sender = context.sender();
    String via = request().headers().get(HeaderName.VIA);
    int httpsPort = client.session().listener().httpsPort();
    if (admission != Cause.NONE) {
      reject(admission, admission.status(), "", "", "Retry-After: 1\r\n");
    } else if (!router.settings().limits().addresses().accepts(sender.client()) || (route != null && !route.addresses().accepts(sender.client()))) {
      reject(Cause.ADDRESS_DENIED, "");
    } else if (httpsPort != 0 && !sender.isSecure() && !request().host().isEmpty()) {
      int port = httpsPort == ListenerConfig.TLS_LISTENER ? loop.context().tlsPort() : httpsPort;
      redirect(308, "https://" + request().host() + (port == 443 ? "" : ":" + port) + (request().target().equals("*") ? "/" : request().target()));
    } else if (isWithinRate(route)) {
      if (route == null) {
        reject(Cause.NO_ROUTE, "");
      } else if (via != null && via.contains(loop.context().name())) {
        reject(Cause.LOOP, "");
      } else if (request().body().bytes() > route.maxBodyBytes()) {
        rejectBody();
      } else {
        act(route.action());
      }
    }
  }

  private boolean isWithinRate(@Nullable Route route) {
    long waitNanos = router.acquire(route, context.sender());
    if (waitNanos != 0) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(waitNanos - 1) + 1;
      reject(Cause.RATE_LIMITED, 429, "", "", "Retry-After: " + seconds + "\r\n");
    }
    return waitNanos == 0;
  }

  private void act(Action action) {
    if (action instanceof Action.Redirect redirect) {
      // Browsers take a location that begins with two slashes for another host.
      redirect(redirect.status(), redirect.location().expand(context).replaceFirst("^[/\\\\]{2,}", "/"));
    } else if (action instanceof Action.Respond fixed) {
      respond(fixed.head(), fixed.body(), Cause.NONE, "");
    } else if (action instanceof Action.Forward forward) {
      Cluster cluster = router.cluster(forward, request());
      attempts = new Attempts(cluster, request());
      state = State.QUEUED;
      switch (cluster.limit().acquire(this)) {
        case NOW -> onPermit();
        case LATER -> touch();
        case NEVER -> reject(Cause.QUEUE_FULL, "");
      }
    }
  }

  /** Called by any thread when a queued request gets its permit. */
  @Override
  public void run() {
    loop.eventLoop().execute(this::onPermit);
  }

  private void onPermit() {
    if (state == State.DONE) {
      attempts().cluster().limit().release();
    } else {
      state = State.CONNECTING;
      if (!attempt()) {
        reject(Cause.NO_SERVER, attempts().cluster().describeServers());
      }
    }
  }

  /** Selects a server and connects to it. Returns whether there is one. */
  private boolean attempt() {
    Attempts tries = attempts();
    ClientSession owner = owner();
    Http1ServerConnection pinned = owner == null ? null : owner.pinned();
    long now = loop.context().nanoTime();
    if (!tries.next(context.sender().client(), pinned == null ? null : pinned.serverId(), now)) {
      return false;
    }
    loop.pool(tries.cluster(), tries.member()).connect(this);
    return true;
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
    context.writeRequestFields(out, authority, client.isMultiplexed() ? "2" : request().isHttp11() ? "1.1" : "1.0", loop.context().name());
  }

  @Override
  public @Nullable ClientSession owner() {
    return client.isMultiplexed() ? null : client.session();
  }

  @Override
  public boolean isDone() {
    return state == State.DONE;
  }

  boolean isTunnel() {
    return state == State.TUNNEL;
  }

  boolean isRequestSent() {
    return upload == Upload.COMPLETE;
  }

  @Override
  public void onConnected(ServerStream stream, boolean reused) {
    server = stream;
    isReused = reused;
    state = State.WAITING;
    upload = Upload.NOT_STARTED;
    if (request().body().is(BodyLength.Kind.NONE)) {
      onRequestEnd(Headers.NONE);
    } else {
      touch();
      client.resumeRequest();
    }
  }

  @Override
  public void onServerWritable() {
    client.resumeRequest();
  }

  /** Returns whether the client's side may pass on a part of the body, or its end. */
  boolean acceptsRequest() {
    return server != null && (upload != Upload.COMPLETE || state == State.TUNNEL) && server.isWritable();
  }

  void onRequestBody(ByteBuf input, int length) {
    if (upload != Upload.COMPLETE) {
      upload = Upload.PARTIAL;
      requestBytes += length;
    }
    if (requestBytes > route().maxBodyBytes()) {
      rejectBody();
    } else {
      touch();
      Objects.requireNonNull(server).writeBody(input, length);
    }
  }

  void onRequestEnd(Headers trailers) {
    upload = Upload.COMPLETE;
    if (state == State.WAITING) {
      long own = route().responseTimeoutNanos();
      deadline = loop.deadline(own == 0 ? attempts().cluster().config().responseTimeoutNanos() : own);
    }
    Objects.requireNonNull(server).end(trailers);
  }

  void flushRequest() {
    if (server != null) {
      server.flush();
    }
  }

  // ---- The response

  void writeResponseFields(HeadBytes out, ResponseHead head, BodyLength body) {
    Affinity affinity = attempts == null || head.isInterim() || state == State.DONE ? null : attempts.cluster().affinity();
    if (affinity != null) {
      affinity.write(out, request(), attempts().serverId(), context.sender().isSecure());
    }
    context.writeResponseFields(out, head, body);
  }

  void onClientWritable() {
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
    state = status == 101 ? State.TUNNEL : State.RESPONDING;
    attempts().onHead(status, now);
    deadline = now + pauseNanos();
    client.writeHead(head, body, false);
    if (state == State.TUNNEL) {
      client.resumeRequest();
    }
  }

  @Override
  public void onBody(ByteBuf input, int length) {
    responseBytes += length;
    touch();
    client.writeBody(input, length);
  }

  @Override
  public void flushResponse() {
    client.flush();
  }

  @Override
  public void onEnd(Headers trailers) {
    server = null;
    attempts().onResponse(status);
    finish(status, Cause.NONE, retried); // first, so that a client with a response finds it in the metrics
    client.end(trailers);
  }

  // ---- Failures

  @Override
  public void onFailure(Cause cause, String detail) {
    if (state == State.DONE) {
      return;
    }
    server = null;
    if (status != 0) {
      attempts().onFailure(Cause.TRUNCATED_RESPONSE, detail);
      reject(Cause.TRUNCATED_RESPONSE, detail);
      return;
    }
    boolean isRetryable = requestBytes == 0 && (request().isIdempotent() || cause.isUnprocessed());
    boolean wasStale = isReused && (cause == Cause.SERVER_CLOSED || cause == Cause.STREAM_REFUSED);
    isReused = false;
    state = State.CONNECTING;
    Attempts tries = attempts();
    if (wasStale && isRetryable) {
      // The server has closed an idle connection, which says nothing about its health.
      loop.pool(tries.cluster(), tries.member()).reconnect(this);
      return;
    }
    tries.onFailure(cause, detail);
    retried = "retried after " + cause.label() + " of " + tries.serverId() + (detail.isEmpty() ? "" : ": " + detail);
    // A request that has reached no server adds no load, so it needs no budget.
    if (!(isRetryable && tries.count() <= route().retries() && (cause.isUnreachable() || tries.cluster().retryBudget().tryWithdraw()) && attempt())) {
      reject(cause, detail);
    }
  }

  private long pauseNanos() {
    return state == State.TUNNEL ? loop.timeouts().tunnelNanos() : route().timeoutNanos();
  }

  /** Extends the deadline, because the exchange makes progress. */
  private void touch() {
    deadline = loop.deadline(pauseNanos());
  }

  /** Enforces the deadline. A server that waits for the client is not blamed. Connecting has its own time limits. */
  void check(long now) {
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
      case RESPONDING -> reject(acceptsResponse() ? Cause.STREAM_TIMEOUT : Cause.CLIENT_READ_TIMEOUT, "");
      case TUNNEL -> reject(Cause.TUNNEL_TIMEOUT, "");
      case NEW, CONNECTING, DONE -> {}
    }
  }

  void onMalformedRequest(MalformedMessageException e) {
    String reason = String.valueOf(e.getMessage());
    reject(Cause.MALFORMED_REQUEST, e.status(), reason, reason, "");
  }

  private void rejectBody() {
    reject(Cause.BODY_TOO_LARGE, "maxBodySize is " + route().maxBodyBytes() + " bytes");
  }

  /** Ends the exchange with an error response, or with a reset if the response has begun. */
  void reject(Cause cause, String detail) {
    reject(cause, cause.status(), "", detail, "");
  }

  /**
   * Does the same with all parts of the response.
   *
   * @param reason for the client; empty for the description of the cause
   * @param detail for the log
   * @param fields further header lines
   */
  private void reject(Cause cause, int errorStatus, String reason, String detail, String fields) {
    if (status != 0) {
      cancel(cause, detail);
      client.reset();
    } else if (state != State.DONE) {
      String text = errorStatus + " " + (reason.isEmpty() ? cause.description() : reason) + "\n";
      respond(ResponseHead.of(errorStatus, "Content-Type: text/plain\r\n" + fields), text, cause, detail);
    }
  }

  /** Ends the exchange without writing to the client. */
  void cancel(Cause cause, String detail) {
    if (state == State.TUNNEL && cause == Cause.CLIENT_CLOSED) {
      attempts().onResponse(status); // the usual end of a tunnel
      finish(status, Cause.NONE, retried);
    } else if (status == 0 || cause.status() == 499) {
      finish(status == 0 ? cause.status() : status, cause, detail);
    } else {
      // A truncated response is never counted as a success.
      finish(cause.status(), cause, "reset after status " + status + (detail.isEmpty() ? "" : ": " + detail));
    }
  }

  private void redirect(int redirectStatus, String location) {
    if (location.length() > HeadScanner.MAX_BYTES) {
      onMalformedRequest(new MalformedMessageException(414, "the location of the redirect is too long"));
    } else {
      respond(ResponseHead.of(redirectStatus, "Location: " + location + "\r\n"), "", Cause.NONE, "");
    }
  }

  /** Sends a response of the proxy itself. */
  private void respond(ResponseHead head, String body, Cause cause, String detail) {
    boolean isBodiless = head.isBodiless(request().method());
    responseBytes = isBodiless ? 0 : body.length();
    finish(head.status(), cause, detail);
    client.writeHead(head, head.isBodiless("GET") ? BodyLength.NONE : BodyLength.fixed(body.length()), cause != Cause.NONE && cause != Cause.RATE_LIMITED);
    if (responseBytes > 0) {
      ByteBuf bytes = Unpooled.wrappedBuffer(body.getBytes(ISO_8859_1));
      client.writeBody(bytes, body.length());
      bytes.release();
    }
    client.end(Headers.NONE);
  }

  /** Releases everything that the exchange holds, and records it. */
  private void finish(int finalStatus, Cause cause, String detail) {
    State before = state;
    if (before == State.DONE) {
      return;
    }
    state = State.DONE;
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
    (tries == null ? recorder.local() : tries.cluster().stats()).finished(finalStatus, nanos);
    if (recorder.needsEntry(cause)) {
      recorder.record(new AccessEntry(context.sender().client(), client.protocol(), request(), context.requestId(), tries == null ? "" : tries.cluster().name(), tries == null ? "" : tries.serverId(), finalStatus, responseBytes, nanos, tries == null ? 0 : tries.count(), cause, detail));
    }
  }
}
