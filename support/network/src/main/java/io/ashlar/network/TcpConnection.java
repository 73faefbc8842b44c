package io.ashlar.network;

import io.ashlar.network.buffer.UnreadBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection over TCP: the last handler of a Netty channel.
 *
 * <p><b>Writing.</b> Small pieces are copied into one direct buffer, so that an iteration of the
 * event loop costs one system call and one Netty object, however many messages it has produced.
 *
 * <p><b>Reading.</b> Netty's buffer is copied once into a per-thread array and parsed there. The
 * JDK would make the same copy to read into an array. A large message is copied into the handler's
 * {@linkplain ConnectionHandler#readTarget own array} instead.
 *
 * <p><b>Closing.</b> A socket that is closed while unread bytes wait in it sends a reset, and a
 * reset destroys what the other side has not read yet: the last responses of a server that shuts
 * down. So {@link #close} first shuts down only the output. It closes the socket when it reaches
 * the end of the input, or after a few seconds.
 */
final class TcpConnection extends ChannelInboundHandlerAdapter implements Connection {
  private static final Logger LOG = LoggerFactory.getLogger(TcpConnection.class);

  /** The size of a batch, a compromise between copying and large writes. */
  private static final int BATCH_SIZE = 1 << 14;

  /** Buffers with at most this many bytes are copied. */
  private static final int MAX_COPIED_BYTES = 1 << 12;

  /**
   * After a large message, only this many bytes are copied to the thread's buffer at first. If
   * another large message follows, most of it can then go directly into the handler's buffer.
   */
  private static final int PEEK_SIZE = 512;

  /** How long a closed connection waits for the other side's end. */
  private static final long LINGER_SECONDS = 2;

  private enum State {
    CONNECTING,
    OPEN,
    /** Closed by this side, whose last bytes may still be on their way. */
    CLOSING,
    CLOSED
  }

  private final EventLoop loop;
  private final InetSocketAddress remoteAddress;
  private final Set<TcpConnection> registry;
  private final @Nullable TlsHandlers tls;
  private final UnreadBytes unread = new UnreadBytes();
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();

  /** This field and the next are set before the event loop sees the connection. */
  private @Nullable ConnectionHandler handler;

  private Consumer<ByteBuffer> reader = bytes -> {};

  // The following are confined to the event loop.
  private State state = State.CONNECTING;
  private @Nullable ChannelHandlerContext context;
  private @Nullable ByteBuf batch;

  /** Whether bytes were given to the channel since the last flush. */
  private boolean unflushed;

  private boolean paused;

  /** Whether {@link #readAgain} is scheduled. The end of the stream must not overtake it. */
  private boolean resuming;

  /** Whether the last bytes went into the handler's own buffer, so that the next ones may, too. */
  private boolean peeking;

  /**
   * The steps of the TLS handshake that another thread has yet to finish. One can start the next.
   */
  private int pendingHandshakeSteps;

  private @Nullable IOException cause;

  TcpConnection(
      EventLoop loop,
      InetSocketAddress remoteAddress,
      Set<TcpConnection> registry,
      @Nullable TlsHandlers tls) {
    this.tls = tls;
    this.loop = loop;
    this.remoteAddress = remoteAddress;
    this.registry = registry;
  }

  void begin(ConnectionHandler newHandler) {
    handler = newHandler;
    reader = newHandler::onRead;
    registry.add(this);
  }

  EventLoop loop() {
    return loop;
  }

  /** Whether it was closed before it could be opened. */
  boolean isAbandoned() {
    return state != State.CONNECTING;
  }

  /** Closes the connection from any thread, and returns a future that completes at its end. */
  CompletableFuture<Boolean> closeAsync() {
    loop.execute(this::close);
    return end;
  }

  @Override
  public ScheduledExecutorService executor() {
    return loop;
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return remoteAddress;
  }

  @Override
  public @Nullable SSLSession tlsSession() {
    SslHandler ssl = context == null ? null : context.pipeline().get(SslHandler.class);
    return ssl == null ? null : ssl.engine().getSession();
  }

  @Override
  public boolean isOpen() {
    return state == State.OPEN;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    requireThread();
    if (state == State.OPEN) {
      batchFor(length).writeBytes(bytes, offset, length);
    }
  }

  @Override
  public void send(Runnable release, ByteBuffer... buffers) {
    requireThread();
    if (state != State.OPEN) {
      release.run();
      return;
    }
    long length = 0;
    for (ByteBuffer buffer : buffers) {
      length += buffer.remaining();
    }
    if (length <= MAX_COPIED_BYTES) {
      ByteBuf target = batchFor((int) length);
      for (ByteBuffer buffer : buffers) {
        target.writeBytes(buffer.duplicate());
      }
      release.run();
    } else {
      writeBatch();
      unflushed = true;
      ChannelFuture _ =
          context()
              .write(Unpooled.wrappedBuffer(buffers))
              .addListener(sent -> {
                if (!sent.isSuccess() && state == State.OPEN) {
                  cause = asIoException(sent.cause());
                }
                release.run();
              });
    }
  }

  private ByteBuf batchFor(int length) {
    ByteBuf current = batch;
    if (current != null && current.writableBytes() >= length) {
      return current;
    }
    writeBatch();
    ByteBuf next = context().alloc().directBuffer(Math.max(length, BATCH_SIZE));
    batch = next;
    return next;
  }

  private void writeBatch() {
    ByteBuf current = batch;
    if (current != null) {
      batch = null;
      if (!unflushed && current.readableBytes() < current.capacity() / 4 && unsentBytes() > 0) {
        // The socket is full. A queue of nearly empty batches would far exceed the high-water mark.
        ByteBuf sparse = current;
        current = sparse.copy();
        sparse.release();
      }
      unflushed = true;
      ChannelFuture _ = context().write(current, context().voidPromise());
    }
  }

  @Override
  public void flush() {
    requireThread();
    if (state == State.OPEN) {
      writeBatch();
      if (unflushed) {
        unflushed = false;
        context().flush();
      }
    }
  }

  @Override
  public boolean isWritable() {
    requireThread();
    return state == State.OPEN && context().channel().isWritable();
  }

  @Override
  public long unsentBytes() {
    requireThread();
    ChannelOutboundBuffer queue =
        state == State.OPEN ? context().channel().unsafe().outboundBuffer() : null;
    return queue == null ? 0 : queue.totalPendingWriteBytes();
  }

  @Override
  public void pauseReading() {
    requireThread();
    if (!paused) {
      paused = true;
      if (state == State.OPEN) {
        context().channel().config().setAutoRead(false);
      }
    }
  }

  @Override
  public void resumeReading() {
    requireThread();
    if (paused) {
      paused = false;
      resuming = true;
      loop.execute(this::readAgain);
    }
  }

  private void readAgain() {
    resuming = false;
    if (paused || state != State.OPEN) {
      return;
    }
    try {
      if (!unread.isEmpty()) {
        unread.readAgain(reader);
        handler().onReadComplete();
      }
    } catch (Throwable e) {
      exceptionCaught(context(), e);
    }
    if (!paused && !resuming) {
      context().channel().config().setAutoRead(true);
    }
  }

  @Override
  public void close() {
    requireThread();
    if (state == State.CONNECTING) {
      abandon(null);
    } else if (state == State.OPEN) {
      writeBatch();
      state = State.CLOSING;
      unread.clear();
      ChannelHandlerContext ctx = context();
      ctx.channel().config().setAutoRead(true);
      ChannelFuture sent =
          ctx.writeAndFlush(Unpooled.EMPTY_BUFFER)
              .addListener(flushed -> {
                if (!flushed.isSuccess() && cause == null) {
                  cause = asIoException(flushed.cause());
                }
                endOutput(ctx);
              });
      Future<?> limit = loop.schedule(() -> endLinger(sent), LINGER_SECONDS, TimeUnit.SECONDS);
      ChannelFuture _ = ctx.channel().closeFuture().addListener(closed -> limit.cancel(false));
    }
  }

  private void endLinger(ChannelFuture sent) {
    if (sent.isDone()) {
      abort(context());
    } else { // Reset, because a graceful close would hide the lost bytes.
      cause =
          new IOException(
              remoteAddress
                  + " did not read the last bytes within "
                  + LINGER_SECONDS
                  + " s of the close");
      reset();
    }
  }

  /** Closes the channel without a TLS close_notify, which would wait for the other side. */
  private static void abort(ChannelHandlerContext context) {
    ChannelHandlerContext ssl = context.pipeline().context(SslHandler.class);
    ChannelFuture _ = (ssl == null ? context : ssl).close();
  }

  private static void endOutput(ChannelHandlerContext context) {
    SslHandler ssl = context.pipeline().get(SslHandler.class);
    SocketChannel channel = (SocketChannel) context.channel();
    ChannelFutureListener end =
        notified -> {
          ChannelFuture _ = channel.shutdownOutput();
        };
    ChannelFuture _ = ssl == null ? channel.shutdownOutput() : ssl.closeOutbound().addListener(end);
  }

  @Override
  public void reset() {
    requireThread();
    if (state == State.CONNECTING) {
      abandon(null);
    } else if (state != State.CLOSED) {
      state = State.CLOSING;
      unread.clear();
      dropBatch();
      SocketChannel channel = (SocketChannel) context().channel();
      if (channel.isOpen()) {
        channel.config().setSoLinger(0);
      }
      abort(context());
    }
  }

  /** The connection could not be opened. */
  void failed(Throwable reason) {
    if (state == State.CONNECTING) {
      abandon(asIoException(reason));
    }
  }

  /** Ends a connection that is not open; its channel, if there is one, is closed once it opens. */
  private void abandon(@Nullable IOException reason) {
    cause = reason;
    state = State.CLOSED;
    if (context != null) {
      ChannelFuture _ = context.close();
    }
    loop.execute(this::finish);
  }

  private void finish() {
    registry.remove(this);
    end.complete(true);
    handler().onClosed(cause);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    if (ctx.pipeline().get(SslHandler.class) == null) {
      opened(ctx);
    } else {
      ctx.pipeline().addFirst(new ReadGate());
    }
  }

  /**
   * Hands a computation of the TLS handshake to another thread, and stops reading until it is done.
   * The TLS handler consumes nothing meanwhile, so it would buffer new bytes without a limit, and
   * lose them if the stream ended.
   */
  void runHandshakeStep(Runnable step) {
    Channel channel = context().channel();
    channel.config().setAutoRead(false);
    pendingHandshakeSteps++;
    Runnable computation =
        () -> {
          try {
            if (channel.isOpen()) {
              step.run();
              loop.execute(this::afterHandshakeStep);
            }
          } catch (RejectedExecutionException e) {
            // The transport was closed, and its threads have ended.
          }
        };
    Objects.requireNonNull(tls)
        .handshakes()
        .execute(computation, () -> loop.execute(this::dropHandshake));
  }

  private void afterHandshakeStep() {
    boolean isPausedByHandler = state == State.OPEN && (paused || resuming);
    if (--pendingHandshakeSteps == 0 && !isPausedByHandler) {
      context().channel().config().setAutoRead(true);
    }
  }

  private void dropHandshake() {
    if (state == State.CONNECTING) {
      onHandshakeFailed(new IOException("too many TLS handshakes are waiting"));
    }
    abort(context());
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // an earlier channel may report its end
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        TlsContext.forbidRenegotiation(ctx.pipeline().get(SslHandler.class).engine());
        opened(ctx);
      } else if (ctx == context && state == State.CONNECTING) {
        onHandshakeFailed(handshake.cause());
      }
    }
  }

  private void onHandshakeFailed(Throwable reason) {
    if (reason instanceof ClosedChannelException) {
      // Health checks connect and leave, every second.
      LOG.debug("{} left before the connection was secure", remoteAddress);

      failed(new IOException(remoteAddress + " ended the connection before it was secure", reason));
    } else {
      Throwable cause =
          reason instanceof NotSslRecordException
              ? new IOException(remoteAddress + " does not speak TLS", reason)
              : withCertificateProblem(reason);
      Objects.requireNonNull(tls)
          .logFailure(
              "no secure connection with "
                  + remoteAddress.getHostString()
                  + ": "
                  + (reason instanceof NotSslRecordException
                      ? "it does not speak TLS"
                      : cause.toString()));
      failed(cause);
    }
  }

  /** Says what is wrong with the other side's certificate; the JDK names only its own classes. */
  private static Throwable withCertificateProblem(Throwable reason) {
    for (Throwable cause = reason; cause != null; cause = cause.getCause()) {
      String problem;
      if (cause instanceof CertificateExpiredException) {
        problem = "has expired (" + cause.getMessage() + ")";
      } else if (cause instanceof CertPathBuilderException) {
        problem = "was not issued by a trusted authority; name the authority with Tls.withTrust";
      } else {
        continue;
      }
      return new SSLHandshakeException("the certificate of the other side " + problem)
          .initCause(reason);
    }
    return reason;
  }

  /**
   * If a host name has several addresses, Netty adds this handler to a channel for each attempt.
   */
  @Override
  public boolean isSharable() {
    return true;
  }

  private void opened(ChannelHandlerContext ctx) {
    if (state != State.CONNECTING) {
      ChannelFuture _ = ctx.close();
      return;
    }
    state = State.OPEN;
    if (paused) {
      ctx.channel().config().setAutoRead(false);
    }
    handler().onOpen();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    try {
      ByteBuf arrived = (ByteBuf) message;
      while (arrived.isReadable() && state == State.OPEN) {
        ByteBuffer target = paused || !unread.isEmpty() ? null : handler().readTarget();
        if (target != null) {
          int length = Math.min(target.remaining(), arrived.readableBytes());
          arrived.readBytes(target.slice(target.position(), length));
          target.position(target.position() + length);
          peeking = true;
        }
        ByteBuffer buffer = TransportThread.currentBuffer();
        buffer.limit(Math.min(peeking ? PEEK_SIZE : buffer.capacity(), arrived.readableBytes()));
        peeking = target != null;
        arrived.readBytes(buffer);
        buffer.flip();
        if (paused) {
          unread.append(buffer);
        } else {
          unread.read(buffer, reader);
        }
      }
    } finally {
      ReferenceCountUtil.release(message);
      if (state != State.OPEN) {
        unread.clear();
      }
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (state == State.OPEN) {
      handler().onReadComplete();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (state == State.OPEN && ctx.channel().isWritable()) {
      handler().onWritable();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (state == State.CONNECTING) {
      failed(new IOException("closed by " + remoteAddress + " while connecting"));
    } else if (state != State.CLOSED) {
      if (state == State.OPEN && cause == null && isCutOff(ctx)) {
        cause =
            new IOException(
                "the connection was lost: " + remoteAddress + " did not send a TLS close_notify");
      }
      state = State.CLOSED;
      unread.clear();
      dropBatch();
      finish();
    }
  }

  /** Returns whether an encrypted connection has ended without a TLS close_notify. */
  private static boolean isCutOff(ChannelHandlerContext ctx) {
    SslHandler ssl = ctx.pipeline().get(SslHandler.class);
    return ssl != null && !ssl.sslCloseFuture().isSuccess();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
    if (state != State.OPEN) {
      return;
    }
    Throwable reason = failure.getCause() instanceof SSLException ssl ? ssl : failure;
    if (reason instanceof IOException) {
      cause = asIoException(reason);
      abort(ctx);
    } else {
      LOG.error("the handler of the connection with {} failed", remoteAddress, failure);
      cause = asIoException(failure);
      reset();
    }
  }

  private IOException asIoException(Throwable failure) {
    return failure instanceof IOException exception
        ? exception
        : new IOException("the connection with " + remoteAddress + " failed", failure);
  }

  private void dropBatch() {
    if (batch != null) {
      batch.release();
      batch = null;
    }
  }

  private ChannelHandlerContext context() {
    if (context == null) {
      throw new IllegalStateException("the connection with " + remoteAddress + " has no channel");
    }
    return context;
  }

  private ConnectionHandler handler() {
    if (handler == null) {
      throw new IllegalStateException("the connection with " + remoteAddress + " has no handler");
    }
    return handler;
  }

  private void requireThread() {
    if (!loop.inEventLoop()) {
      throw new IllegalStateException(
          "called by " + Thread.currentThread().getName() + ", not by the connection's thread");
    }
  }

  @Override
  public String toString() {
    return "TcpConnection[" + remoteAddress + "]";
  }

  /**
   * Keeps the TLS handler from reading on its own while the connection is paused, or waits for a
   * handshake step. It would reach the end of the stream, which closes the connection and drops the
   * unconsumed bytes.
   */
  private static final class ReadGate extends ChannelOutboundHandlerAdapter {
    @Override
    public void read(ChannelHandlerContext ctx) {
      if (ctx.channel().config().isAutoRead()) {
        ctx.read();
      }
    }
  }
}
