package io.ashlar.loadbalancer.proxy.listener;

import io.ashlar.loadbalancer.proxy.config.ListenerConfig;
import io.ashlar.loadbalancer.proxy.config.Settings;
import io.ashlar.loadbalancer.proxy.log.AccessEntry;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.Sender;
import io.ashlar.loadbalancer.proxy.relay.ClientConnection;
import io.ashlar.loadbalancer.proxy.relay.ProxyLoop;
import io.ashlar.loadbalancer.proxy.transport.LoopResources;
import io.ashlar.loadbalancer.proxy.transport.MemoryBudget;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.ashlar.loadbalancer.proxy.transport.TlsHandler;
import io.ashlar.network.TlsContext;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of a client's connection: the PROXY header, the connection limits, TLS, and the
 * selection of HTTP/1.1 or HTTP/2. Confined to its event loop.
 */
final class ClientSession implements ClientConnection, MemoryBudget.Holder {
  /** The handler of the requests on a connection. */
  interface Protocol {
    /** Enforces the deadlines, and closes an idle connection if the proxy is stopping. */
    void check(long now);

    /** Ends the in-flight requests, because the connection is about to be closed. */
    void cancel(Cause cause);

    /** Returns the memory of the input and of the requests. */
    long heldBytes();

    /**
     * Frees the memory of a closed connection now. Netty would report the close only after it has
     * read from all other connections.
     */
    void releaseMemory();
  }

  /** The approximate size of an idle connection. */
  private static final int IDLE_CONNECTION_BYTES = 2 << 10;

  /**
   * Relaying fewer bytes than this does not count as progress, so that a trickle does not hide a
   * stall.
   */
  private static final int MIN_PROGRESS_BYTES = 16 << 10;

  private static final int MAX_CLIENT_HELLO_BYTES = 64 * 1024;

  /** How long a client may send nothing after the last response before its connection is closed. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long MAX_LINGER_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * How long a stopping proxy waits for a new connection to finish its handshake and begin a
   * request. One check interval is added, because the start of the wait is only known to that
   * precision.
   */
  private static final long FIRST_REQUEST_GRACE_NANOS =
      TimeUnit.MILLISECONDS.toNanos(2_000 + LoopResources.CHECK_MILLIS);

  private final ProxyLoop loop;
  private final SocketChannel socket;
  private final int listenerIndex;
  private final boolean usesTls;
  private Sender peer;
  private @Nullable Protocol protocol;

  /** The result of the connection limits; null before the client is known. */
  private @Nullable Cause admission;

  /** The key under which the per-client limit counts this connection; null if it is exempt. */
  private @Nullable String limitKey;

  /** The deadline of the handshake, or of the lingering close. */
  private long deadline;

  /** When this connection was accepted, or last checked before the proxy began to stop. */
  private long lastRunningNanos;

  private long maxLingerDeadline;
  private boolean isLingering;
  private boolean resetsOnClose;
  private long progressNanos;
  private int relayedBytes;

  ClientSession(ProxyLoop loop, SocketChannel socket, int listenerIndex) {
    this.loop = loop;
    this.socket = socket;
    this.listenerIndex = listenerIndex;
    this.usesTls = listener().usesTls();
    InetSocketAddress remote = socket.remoteAddress();
    // Remove the zone ("%eth0") of a link-local address, which is not valid in a header.
    String address = remote == null ? "unknown" : remote.getAddress().getHostAddress();
    this.peer =
        Sender.of(
            address.indexOf('%') < 0 ? address : address.substring(0, address.indexOf('%')),
            usesTls);
    this.deadline = loop.deadline(loop.timeouts().headNanos());
  }

  void start() {
    progressNanos = loop.resources().coarseNanos();
    lastRunningNanos = progressNanos;
    loop.resources().memory().mayGrow(IDLE_CONNECTION_BYTES);
    socket.closeFuture().addListener(closed -> onClosed());
    socket.config().setRecvByteBufAllocator(loop.resources().buffers());
    if (!listener().proxyProtocol()) {
      begin();
    } else if (loop.context().settings().trustedProxies().contains(peer.peer())) {
      ProxyHeaderReader.install(socket.pipeline(), this);
    } else {
      fail(Cause.PROXY_PROTOCOL, "the sender is not in trustedProxies");
    }
  }

  /** Continues after the PROXY header, with the address that it names, if any. */
  void onProxyHeader(@Nullable InetAddress source) {
    if (source != null) {
      peer = Sender.of(source.getHostAddress(), usesTls);
    }
    begin();
  }

  private void begin() {
    Settings settings = loop.context().settings();
    boolean isLimited =
        settings.limits().maxConnectionsPerClient() < Integer.MAX_VALUE
            && !settings.trustedProxies().contains(peer.peer());
    limitKey = isLimited ? peer.limitKey() : null;
    Cause result = loop.context().acquireConnection(limitKey);
    if (result != Cause.NONE && !loop.context().rejectionPermits().tryAcquire()) {
      fail(result, "closed without a response, because too many rejected connections are open");
      return;
    }
    admission = result;
    if (usesTls) {
      socket.pipeline().addLast(new CertificateSelector(), new Handshake());
    } else {
      useHttp1();
    }
    socket.read();
  }

  Cause acquireStream() {
    return loop.context().acquireStream(limitKey);
  }

  void releaseStream() {
    loop.context().releaseStream(limitKey);
  }

  /** Returns why the connection is over a limit, or {@link Cause#NONE}. */
  Cause admission() {
    return Objects.requireNonNull(admission);
  }

  private void useHttp1() {
    Http1ClientConnection connection = new Http1ClientConnection(this);
    protocol = connection;
    socket.pipeline().addLast(connection);
  }

  void useHttp2() {
    protocol = Http2ClientConnection.install(this);
  }

  @Override
  public ProxyLoop loop() {
    return loop;
  }

  SocketChannel socket() {
    return socket;
  }

  @Override
  public ListenerConfig listener() {
    return loop.context().settings().listeners().get(listenerIndex);
  }

  /** Returns whether the client may begin with HTTP/2 by prior knowledge. */
  boolean acceptsCleartextHttp2() {
    return !usesTls && listener().http2();
  }

  @Override
  public Sender peer() {
    return peer;
  }

  @Override
  public void recordProgress(int bytes) {
    relayedBytes += bytes;
    if (relayedBytes >= MIN_PROGRESS_BYTES) {
      relayedBytes = 0;
      progressNanos = loop.resources().coarseNanos();
    }
  }

  @Override
  public long stalledNanos() {
    return loop.resources().coarseNanos() - progressNanos;
  }

  @Override
  public long heldBytes() {
    long own = IDLE_CONNECTION_BYTES + MessageChannel.heldBytes(socket);
    if (protocol != null) {
      return own + protocol.heldBytes();
    }
    CertificateSelector hello = socket.pipeline().get(CertificateSelector.class);
    return own + (hello == null ? 0 : hello.heldBytes());
  }

  @Override
  public void shed(long heldBytes) {
    record(Cause.MEMORY_BUDGET, "it held " + heldBytes + " bytes");
    if (protocol != null) {
      protocol.cancel(Cause.MEMORY_BUDGET);
    }
    reset();
    if (protocol != null) {
      protocol.releaseMemory();
    }
  }

  void check(long now) {
    if (!loop.context().isDraining()) {
      lastRunningNanos = now;
    }
    if (protocol != null && !isLingering) {
      protocol.check(now);
    } else if (now - deadline >= 0 || (protocol == null && isTooLateForFirstRequest(now))) {
      close();
    }
  }

  /**
   * Returns whether the proxy is stopping, and no longer waits for a first request. An idle
   * connection can be closed at once, because its client expects that and retries. A client does
   * not retry on a connection that has never worked.
   */
  boolean isTooLateForFirstRequest(long now) {
    return loop.context().isDraining() && now - lastRunningNanos >= FIRST_REQUEST_GRACE_NANOS;
  }

  boolean isLingering() {
    return isLingering;
  }

  /**
   * Closes the connection gracefully. First the client receives all output, however slow it is.
   * Then only the output ends, and input is discarded for a while. If the whole connection were
   * closed while the client still sends, its system would discard the response.
   */
  void linger() {
    if (!isLingering) {
      isLingering = true;
      deadline = loop.deadline(Math.min(loop.timeouts().pauseNanos(), TimeUnit.HOURS.toNanos(1)));
      MessageChannel.finishOutput(socket, this::endOutput);
      socket.read();
    }
  }

  /**
   * Makes every close a TCP reset until {@link #linger} has sent all output. If the end of the
   * connection is the end of the response, a regular close would mark a truncated response as
   * complete. The operating system also does this if the process is killed.
   */
  void resetUnlessCompleted() {
    if (socket.isOpen()) {
      resetsOnClose = true;
      socket.config().setSoLinger(0);
    }
  }

  private void endOutput() {
    if (resetsOnClose && socket.isOpen()) {
      socket.config().setSoLinger(-1);
    }
    socket.config().setAllowHalfClosure(false);
    if (socket.isInputShutdown()) {
      close();
      return;
    }
    maxLingerDeadline = loop.deadline(MAX_LINGER_NANOS);
    deadline = loop.deadline(LINGER_NANOS);
    ChannelFuture _ = socket.shutdownOutput();
  }

  /** Extends the lingering close, because the client still sends. */
  void onDiscardedInput() {
    if (socket.isOutputShutdown() && loop.resources().coarseNanos() - maxLingerDeadline < 0) {
      deadline = loop.deadline(LINGER_NANOS);
    }
  }

  /**
   * Closes the socket without the closing messages of TLS and HTTP/2, which would signal a complete
   * response.
   */
  void close() {
    ChannelHandlerContext first = socket.pipeline().firstContext();
    ChannelFuture _ = first == null ? socket.close() : first.close();
  }

  /** Closes the connection with a TCP reset. */
  void reset() {
    resetUnlessCompleted();
    close();
  }

  /** Records an error of the connection that belongs to no request. */
  void record(Cause cause, String detail) {
    loop.context().recorder().record(AccessEntry.ofConnection(peer.client(), cause, detail));
  }

  void fail(Cause cause, String detail) {
    if (socket.isOpen()) {
      record(cause, detail);
      close();
    }
  }

  /** Ends the connection, because the drain time is over. */
  void stop() {
    if (protocol != null) {
      protocol.cancel(Cause.SHUTDOWN);
    }
    close();
  }

  private void onClosed() {

    if (admission == Cause.NONE) {
      loop.context().releaseConnection(limitKey);
    } else if (admission != null) {
      loop.context().rejectionPermits().release();
    }
  }

  /** Reads the ClientHello, and starts TLS with the certificate for its server name. */
  private final class CertificateSelector extends AbstractSniHandler<TlsContext> {
    private final ListenerConfig options = listener();

    CertificateSelector() {
      super(MAX_CLIENT_HELLO_BYTES, 0);
    }

    /**
     * Estimates the memory held. Netty may allocate the whole announced message as soon as its
     * first bytes arrive.
     */
    long heldBytes() {
      return actualReadableBytes() == 0
          ? 0
          : (long) internalBuffer().capacity() + MAX_CLIENT_HELLO_BYTES;
    }

    @Override
    protected io.netty.util.concurrent.Future<TlsContext> lookup(
        ChannelHandlerContext context, @Nullable String host) {
      return context.executor().newSucceededFuture(options.certificateFor(host));
    }

    @Override
    protected void onLookupComplete(
        ChannelHandlerContext context,
        @Nullable String host,
        io.netty.util.concurrent.Future<TlsContext> certificate) {
      SSLEngine engine = certificate.getNow().newServerEngine();
      engine.setHandshakeApplicationProtocolSelector((any, offered) ->
          options.http2() && offered.contains("h2")
              ? "h2"
              : offered.contains("http/1.1") ? "http/1.1" : "");
      SslHandler tls = new TlsHandler(engine);
      tls.setHandshakeTimeoutMillis(0); // The session enforces the handshake deadline itself.
      context.pipeline().replace(this, "tls", tls);
    }
  }

  /** Waits for the TLS handshake, and selects the protocol by ALPN. */
  private final class Handshake extends ChannelInboundHandlerAdapter {
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.read();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess()) {
          context.pipeline().remove(this);
          if ("h2"
              .equals(socket.pipeline().get(SslHandler.class).engine().getApplicationProtocol())) {
            useHttp2();
          } else {
            useHttp1();
          }
        } else {
          exceptionCaught(context, handshake.cause());
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      if (failure instanceof NotSslRecordException) {
        fail(Cause.CLIENT_TLS, "the client does not use TLS");
      } else if (failure instanceof SSLException || !(failure instanceof IOException)) {
        fail(Cause.CLIENT_TLS, MessageChannel.describe(failure));
      } else {
        close(); // for example a TCP health check
      }
    }
  }
}
