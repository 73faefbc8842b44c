package io.ashlar.network;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Connections over TCP, optionally encrypted.
 *
 * <p>Each connect looks its name up through the JVM, which caches an address for 30 seconds unless
 * the security property {@code networkaddress.cache.ttl} is set. Lookups run in threads of their
 * own, because a lookup can take seconds. If a name has several addresses, they are tried one after
 * the other. TLS handshakes also compute in threads of their own, so that new connections cannot
 * starve the open ones. The threads are daemons. Thread-safe.
 *
 * <p>Buffers come from Netty's pooled allocator. The default allocator of Netty 4.2 stops pooling
 * large buffers if the heap has 512 MiB or less, which makes large messages four times slower.
 */
public final class TcpTransport implements Transport {
  private static final int BACKLOG = 1_024;
  private static final int RESOLVER_THREADS = 4;

  /** How long {@link #close} waits for a listener, for the last bytes, and for the threads. */
  private static final long CLOSE_TIMEOUT_SECONDS = 3;

  private final EventLoopGroup loops;
  private final int threads;
  private final EventLoop loop;
  private final ThreadPoolExecutor resolvers;
  private final Bootstrap bootstrap;
  private final ServerBootstrap serverBootstrap;
  private final @Nullable TlsHandlers tls;
  private final TcpTransportBuilder.HostLookup hosts;
  private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
  private final Set<TcpConnection> connections = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean closed = new AtomicBoolean();

  TcpTransport(TcpTransportBuilder options) {
    NettyInitializer.ensure();
    tls =
        options.tls == null
            ? null
            : new TlsHandlers(options.tls, daemonThreads(options.name + "-tls"));
    hosts = options.hosts;
    loops = eventLoops(options);
    threads = options.threads;
    loop = loops.next();
    resolvers =
        new ThreadPoolExecutor(
            RESOLVER_THREADS,
            RESOLVER_THREADS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            daemonThreads(options.name + "-resolver"));
    resolvers.allowCoreThreadTimeOut(true);
    WriteBufferWaterMark waterMark =
        new WriteBufferWaterMark(options.maxUnsentBytes / 2, options.maxUnsentBytes);
    bootstrap =
        new Bootstrap()
            .channel(NioSocketChannel.class)
            .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) options.connectTimeout.toMillis());
    serverBootstrap =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark);
  }

  private static ThreadFactory daemonThreads(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  @SuppressWarnings("deprecation") // Its replacement in Netty 4.2 does not exist in 4.1.
  private static EventLoopGroup eventLoops(TcpTransportBuilder options) {
    return new io.netty.channel.nio.NioEventLoopGroup(
        options.threads, TransportThread.factory(options.name));
  }

  /**
   * Returns a transport with one thread and without encryption.
   *
   * @return a new transport
   */
  public static TcpTransport ofDefaults() {
    return builder().build();
  }

  /**
   * Returns a builder.
   *
   * @return a builder whose options all have defaults
   */
  public static TcpTransportBuilder builder() {
    return new TcpTransportBuilder();
  }

  @Override
  public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
    Objects.requireNonNull(address, "address");
    requireOpen();
    TcpConnection connection = new TcpConnection(loops.next(), address, connections, tls);
    connection.begin(handlers.create(connection));
    try {
      if (address.isUnresolved()) {
        resolvers.execute(() -> resolve(address, connection));
      } else {
        connection.executor().execute(() -> open(List.of(address).iterator(), connection));
      }
    } catch (RejectedExecutionException e) {
      throw closed();
    }
    return connection;
  }

  private void resolve(InetSocketAddress address, TcpConnection connection) {
    Runnable next;
    try {
      List<InetSocketAddress> resolved = new ArrayList<>();
      for (InetAddress host : hosts.addressesOf(address.getHostString())) {
        resolved.add(new InetSocketAddress(host, address.getPort()));
      }
      next = () -> open(resolved.iterator(), connection);
    } catch (UnknownHostException e) {
      next = () -> connection.failed(new UnknownHostException("no address for " + address));
    }
    try {
      connection.executor().execute(next);
    } catch (RejectedExecutionException e) {
      // The transport was closed, and its threads have ended.
    }
  }

  /** Connects to the first address that accepts. */
  private void open(Iterator<InetSocketAddress> addresses, TcpConnection connection) {
    if (connection.isAbandoned()) {
      return;
    }
    ChannelFuture _ =
        bootstrap
            .clone(connection.loop())
            .handler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    if (tls != null) {
                      channel
                          .pipeline()
                          .addLast(
                              tls.forClient(
                                  connection.remoteAddress(), connection::runHandshakeStep));
                    }
                    channel.pipeline().addLast(connection);
                  }
                })
            .connect(addresses.next())
            .addListener(opening -> {
              if (!opening.isSuccess()) {
                if (addresses.hasNext()) {
                  open(addresses, connection);
                } else {
                  connection.failed(opening.cause());
                }
              }
            });
  }

  @Override
  public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
    Objects.requireNonNull(handlers, "handlers");
    requireOpen();
    if (tls != null) {
      tls.requireServerOptions();
    }
    ChannelFuture binding =
        serverBootstrap
            .clone()
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel, handlers);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!binding.isSuccess()) {
      String reason = address.isUnresolved() ? "the host is unknown" : binding.cause().getMessage();
      throw new UncheckedIOException(
          new IOException("cannot listen at " + address + ": " + reason, binding.cause()));
    }
    TcpListener listener = new TcpListener(binding.channel());
    listeners.add(listener);
    return listener;
  }

  private void accept(SocketChannel channel, HandlerFactory handlers) {
    TcpConnection connection =
        new TcpConnection(channel.eventLoop(), channel.remoteAddress(), connections, tls);
    if (tls != null) {
      HandlerFactory.HttpResponder probes = handlers.plainHttp();
      if (probes != null) {
        channel.pipeline().addLast(new PlainHttp(probes));
      }
      channel.pipeline().addLast(tls.forServer(connection::runHandshakeStep));
    }
    connection.begin(handlers.create(connection));
    channel.pipeline().addLast(connection);
  }

  /** {@return the number of threads, among which the connections are divided, at least 1} */
  public int threads() {
    return threads;
  }

  @Override
  public ScheduledExecutorService executor() {
    return loop;
  }

  @Override
  public boolean isTransportThread() {
    return TransportThread.isCurrent();
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    listeners.forEach(Listener::close);
    resolvers.shutdownNow();
    if (tls != null) {
      tls.handshakes().close();
    }
    // A thread that ends drops its unsent bytes without an error, so the connections end first.
    Object _ =
        CompletableFuture.allOf(
                connections.stream()
                    .map(TcpConnection::closeAsync)
                    .toArray(CompletableFuture[]::new))
            .thenRun(this::endThreads);
    if (!isTransportThread()) {
      loops.terminationFuture().awaitUninterruptibly(2 * CLOSE_TIMEOUT_SECONDS * 1_000);
    }
  }

  private void endThreads() {
    Object _ = loops.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private void requireOpen() {
    if (closed.get()) {
      throw closed();
    }
  }

  private static IllegalStateException closed() {
    return new IllegalStateException("the transport is closed");
  }

  /** A server socket. */
  private final class TcpListener implements Listener {
    private final Channel channel;
    private final InetSocketAddress address;
    private final ChannelPromise released;

    TcpListener(Channel channel) {
      this.channel = channel;
      this.address = (InetSocketAddress) channel.localAddress();
      this.released = channel.newPromise();
    }

    @Override
    public InetSocketAddress address() {
      return address;
    }

    @Override
    public void close() {
      if (listeners.remove(this)) {
        // The JDK keeps a closed socket bound until its selector selects again. The event loop does
        // that before it runs a task that it has scheduled itself.
        channel
            .close()
            .addListener(done ->
                channel
                    .eventLoop()
                    .schedule(() -> {}, 0, TimeUnit.SECONDS)
                    .addListener(ranOrCancelled -> released.trySuccess()));
      }
      if (!isTransportThread()) {
        released.awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
    }

    @Override
    public String toString() {
      return "TcpListener[" + address + "]";
    }
  }
}
