package io.ashlar.rpc.server;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.http.HttpWire;
import io.ashlar.rpc.http.Request;
import io.ashlar.rpc.http.Response;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of a connection in HTTP/1.1: health checks, and calls as JSON if they are
 * enabled. A request becomes a {@link ServedCall}, so it passes the same interceptors and limits as
 * a binary one.
 *
 * <p>Requests are served one at a time. While one runs, the connection still reads, to notice a
 * caller that leaves; but it pauses as soon as a further request arrives. All fields are confined
 * to the connection's thread.
 */
final class HttpConnection implements ConnectionHandler, HttpWire.Sink, Origin, Drainable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

  /**
   * How long a client may take for the head or the body of a request. It is longer than the 60
   * seconds after which common load balancers drop idle connections, so that they close first.
   */
  private static final long MAX_WAIT = TimeUnit.SECONDS.toNanos(75);

  /** Without the header, Connect has no deadline. */
  private static final Duration NO_TIMEOUT = Duration.ofDays(366);

  private final ServerEngine server;
  private final ServerSettings settings;
  private final Connection connection;
  private final HttpWire wire;
  private final @Nullable Principal principal;

  /** From its head until its response. */
  private @Nullable Request request;

  /** The call of the request, unless it has a {@link #verdict}. */
  private @Nullable ServedCall call;

  /** The body while it arrives. */
  private @Nullable ByteOutput body;

  /** The response that the head alone has decided. It is sent when the body has been skipped. */
  private @Nullable Response verdict;

  private long bodyBytes;
  private boolean running;
  private boolean draining;

  /** Whether the last response was written. */
  private boolean closing;

  /** The deadline of the running call, or else the time-out of the client. */
  private @Nullable ScheduledFuture<?> timer;

  HttpConnection(ServerEngine server, Connection connection) {
    this.server = server;
    this.settings = server.settings();
    this.connection = connection;
    this.wire = new HttpWire(connection, settings.maxMetadataBytes());
    this.principal = connection.peer();
  }

  @Override
  public void onOpen() {
    server.add(this);
    setTimer(connection::close, MAX_WAIT);
  }

  private void setTimer(Runnable action, long nanos) {
    cancelTimer();
    timer = connection.executor().schedule(action, nanos, TimeUnit.NANOSECONDS);
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void onRead(ByteBuffer bytes) {
    if (running || closing || !connection.isWritable()) {
      connection.pauseReading();
    } else {
      wire.decode(bytes);
      proceed();
    }
  }

  @Override
  public void onWritable() {
    runInThread(this::proceed);
  }

  /** Serves the requests that have been decoded, and then reads on. */
  private void proceed() {
    if (closing) {
      closeWhenSent();
    }
    while (!running && !closing && connection.isWritable()) {
      if (!wire.next(this)) {
        connection.resumeReading();
        break;
      }
    }
    server.handlers().flush();
  }

  @Override
  public void onHead(Request head) {
    request = head;
    bodyBytes = 0;
    setTimer(connection::close, MAX_WAIT);
    verdict = head.contentLength() > settings.maxMessageBytes() ? tooLong() : route(head);
    if (head.expectsContinue() && verdict != null) {
      respond(verdict, false); // It is unknown whether the body follows.
    } else if (head.expectsContinue()) {
      wire.writeContinue();
    }
  }

  /** Creates the call of a request, or returns the response if it has none. */
  private @Nullable Response route(Request head) {
    String path = head.path();
    Routes routes = settings.http();
    boolean reads = head.method().equals("GET") || head.method().equals("HEAD");
    if (head.method().equals("PRI")) {
      return Response.error(505, StatusCode.UNIMPLEMENTED, "HTTP/2 is not supported; use HTTP/1.1");
    }
    if (reads && path.equals("/health")) {
      return server.isHealthy()
          ? Response.text(200, "serving\n")
          : Response.text(503, "not serving\n");
    }
    if (routes == null) {
      return Response.error(
          reads ? 404 : 405,
          StatusCode.UNIMPLEMENTED,
          "only GET /health is served; RpcServerBuilder.http() enables calls as JSON");
    }
    Response preflight = settings.cors().preflight(head);
    if (preflight != null) {
      return preflight;
    }
    ServedCall.Target listing = routes.listing(path);
    ServedCall.Target target = listing != null ? listing : routes.call(path);
    if (target == null) {
      return routes.isStream(path)
          ? Response.error(StatusCode.UNIMPLEMENTED, "a method with a stream needs an RpcClient")
          : Response.error(
              404,
              StatusCode.UNIMPLEMENTED,
              "no service has the path " + path + "; GET /SERVICE lists the methods of one");
    }
    if (listing != null ? !reads : !head.method().equals("POST")) {
      String allowed = listing != null ? "GET" : "POST";
      return Response.error(405, StatusCode.UNIMPLEMENTED, path + " needs " + allowed)
          .with("allow", allowed);
    }
    Response violation = head.violation();
    return violation != null ? violation : begin(head, target);
  }

  private @Nullable Response begin(Request head, ServedCall.Target target) {
    Metadata metadata = head.metadata(settings.maxMetadataBytes());
    if (metadata == null) {
      return Response.error(
          431,
          StatusCode.OUT_OF_RANGE,
          "the headers exceed maxMetadataBytes of the server, " + settings.maxMetadataBytes());
    }
    long now = settings.ticker().getAsLong();
    long timeout = Objects.requireNonNullElse(head.timeout(), NO_TIMEOUT).toNanos();
    call = new ServedCall(this, server.handlers(), target, 0, metadata, now, now + timeout);
    body = new ByteOutput(256);
    return null;
  }

  private Response tooLong() {
    return Response.error(
        StatusCode.OUT_OF_RANGE,
        "the request exceeds maxMessageBytes of the server, " + settings.maxMessageBytes());
  }

  @Override
  public void onContent(byte[] bytes) {
    bodyBytes += bytes.length;
    if (bodyBytes > settings.maxMessageBytes()) {
      abandonCall();
      respond(tooLong(), false);
    } else if (call != null && body != null && call.tryHold(bytes.length)) {
      body.writeBytes(bytes, 0, bytes.length);
    } else if (call != null) {
      verdict = responseOf(call);
      call = null;
      body = null;
    }
  }

  @Override
  public void onRequestEnd() {
    ServedCall complete = call;
    ByteOutput bytes = body;
    body = null;
    if (verdict != null) {
      respond(verdict, true);
    } else if (complete != null && bytes != null) {
      running = true;
      long now = settings.ticker().getAsLong();
      setTimer(this::onDeadline, complete.deadlineNanos() - now);
      complete.start(new ByteInput(bytes.array(), 0, bytes.size()), connection.executor(), now);
    }
  }

  @Override
  public void onMalformed(Response response) {
    abandonCall();
    respond(response, false);
  }

  /** The handler may run on, so the connection ends: it cannot be used to start more and more. */
  private void onDeadline() {
    abandonCall();
    respond(
        Response.error(StatusCode.DEADLINE_EXCEEDED, "no response within Connect-Timeout-Ms"),
        false);
  }

  private void abandonCall() {
    if (call != null) {
      call.cancel();
      if (!running) {
        call.releaseRequest();
      }
    }
    call = null;
    body = null;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The call may have been abandoned.
  public void enqueue(ServedCall ended) {
    runInThread(() -> {
      if (call == ended) {
        call = null;
        respond(responseOf(ended), true);
        proceed();
      }
    });
  }

  private Response responseOf(ServedCall ended) {
    Failure failure = ended.failure();
    Response response =
        failure == null
            ? Response.result(ended.response())
            : Objects.requireNonNull(settings.http()).errorOf(failure);
    return response.with(ended.responseMetadata());
  }

  private void respond(Response response, boolean isReusable) {
    Request head = request;
    request = null;
    verdict = null;
    running = false;
    if (!connection.isOpen()) {
      return;
    }
    boolean keepsAlive =
        isReusable && head != null && head.keepsAlive() && !draining && settings.http() != null;
    wire.write(head, head == null ? response : settings.cors().apply(head, response), keepsAlive);
    setTimer(connection::close, MAX_WAIT);
    if (!keepsAlive) {
      closeWhenSent();
    }
  }

  /** A connection that is closed gives its last bytes only a short time. */
  private void closeWhenSent() {
    closing = true;
    if (connection.isWritable()) {
      connection.close();
    }
  }

  @Override
  public void beginShutdown() {
    runInThread(() -> {
      draining = true;
      if (request == null) {
        closeWhenSent();
      }
    });
  }

  @Override
  public void endShutdown() {
    runInThread(() -> {
      abandonCall();
      if (request != null) {
        respond(Response.error(StatusCode.UNAVAILABLE, "the server has shut down"), false);
      }
      connection.close();
    });
  }

  @Override
  public void onClosed(@Nullable IOException cause) {
    cancelTimer();
    abandonCall();
    wire.close();
    server.remove(this);
  }

  private void runInThread(Runnable task) {
    try {
      connection.executor().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.atDebug()
          .addKeyValue("connection", connection)
          .log("the transport of {} is closed", connection);
    }
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return connection.remoteAddress();
  }

  @Override
  public @Nullable Principal peerPrincipal() {
    return principal;
  }
}
