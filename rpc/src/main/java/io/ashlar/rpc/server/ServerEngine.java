package io.ashlar.rpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.network.Addresses;
import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.TcpTransportBuilder;
import io.ashlar.network.Transport;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.CallStats;
import io.ashlar.rpc.wire.Preface;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the connections of a server, and drains them at the end. Thread-safe. */
public final class ServerEngine {
  private static final Logger LOG = LoggerFactory.getLogger(ServerEngine.class);

  /**
   * Caps the I/O threads, because each has a selector even before its first connection starts it.
   */
  private static final int MAX_IO_THREADS = 64;

  /**
   * How long {@link #close} waits beyond the drain time for connections to send their last bytes.
   */
  private static final long LAST_BYTES_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Transport transport;
  private final boolean ownsTransport;
  private final ServerSettings settings;
  private final Handlers handlers;
  private final ConnectionLimit connectionLimit;
  private final Map<String, ServedMethod> methods;
  private final Preface preface;
  private final long drainNanos;

  /** In the order in which they came. */
  @GuardedBy("connections")
  private final Set<Drainable> connections = new LinkedHashSet<>();

  private final AtomicLong protocolErrors = new AtomicLong();
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Whether the drain time has passed, so that the server waits for handlers no longer. */
  private volatile boolean overdue;

  private final CountDownLatch drained = new CountDownLatch(1);
  private final Listener listener;

  public ServerEngine(ServerSettings settings) {
    this.settings = settings;
    this.methods = settings.methods();
    this.ownsTransport = settings.transport() == null;
    TcpTransportBuilder transportBuilder =
        TcpTransport.builder()
            .name("rpc-server")
            .threads(Math.min(Runtime.getRuntime().availableProcessors(), MAX_IO_THREADS));
    Optional.ofNullable(settings.tls()).ifPresent(transportBuilder::tls);
    this.transport = Objects.requireNonNullElseGet(settings.transport(), transportBuilder::build);
    this.handlers = new Handlers(settings, transport, this::endIfDrained);
    this.connectionLimit = new ConnectionLimit(settings.maxConnections());
    this.preface = Preface.of(settings.maxMessageBytes(), settings.maxCalls());
    this.drainNanos = settings.drainTime().toNanos();
    try {
      this.listener =
          transport.listen(
              Objects.requireNonNullElse(
                  settings.listenAddress(),
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
              new Connections());
    } catch (RuntimeException e) {
      closeOwned();
      throw e;
    }
    if (transport instanceof TcpTransport) {
      Threads.nonDaemon("rpc-server-" + listener.address().getPort() + "-open", this::awaitDrained)
          .start();
    }
  }

  /** Logs ever fewer protocol errors, because a misconfigured client reconnects every second. */
  void logProtocolError(Connection connection, String reason) {
    long count = protocolErrors.incrementAndGet();
    if (Long.bitCount(count) == 1) {
      LOG.info(
          "closing the connection with {}: {}; {} protocol errors so far",
          connection.remoteAddress(),
          reason,
          count);
    }
  }

  private final class Connections implements HandlerFactory {
    @Override
    public ConnectionHandler create(Connection connection) {
      // A connection counts from now on, because a TLS handshake needs memory too.
      ServerConnection handler = new ServerConnection(ServerEngine.this, connection);
      if (connectionLimit.tryAdd(handler)) {
        return handler;
      }
      connection.executor().execute(connection::reset);
      return new RejectedConnection();
    }

    @Override
    public HttpResponder plainHttp() {
      return request -> HealthPage.respond(request, isHealthy());
    }
  }

  /** Discards what arrives before the connection is reset. */
  private static final class RejectedConnection implements ConnectionHandler {
    @Override
    public void onRead(ByteBuffer bytes) {
      bytes.position(bytes.limit());
    }

    @Override
    public void onClosed(@Nullable IOException cause) {}
  }

  /** Runs in the server's only non-daemon thread, which keeps the process alive. */
  private void awaitDrained() {
    try {
      drained.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the local address. */
  public InetSocketAddress address() {
    return listener.address();
  }

  /** Returns a line for each method. */
  public String describe() {
    return new TreeMap<>(methods)
        .values().stream()
            .map(method ->
                method.name()
                    + ": "
                    + method.stats().total()
                    + " calls, "
                    + method.stats().failures()
                    + " failed"
                    + (method.signature().shape() == 0
                        ? ""
                        : ", " + method.openStreams.get() + " open"))
            .collect(Collectors.joining("\n"));
  }

  @Nullable ServedMethod method(String name) {
    return methods.get(name);
  }

  /** Passes each method's statistics to a listener. */
  public void follow(BiConsumer<String, CallStats> listener) {
    methods.forEach((name, method) -> listener.accept(name, method.stats()));
  }

  /**
   * Returns whether the server takes calls. An exception from the health check counts as unhealthy
   * and is not propagated, because it would close the connection.
   */
  public boolean isHealthy() {
    try {
      return !closed.get() && settings.health().getAsBoolean();
    } catch (Throwable e) {
      LOG.error("the health check of {} failed", this, e);
      return false;
    }
  }

  public boolean isClosed() {
    return closed.get();
  }

  public ServerSettings settings() {
    return settings;
  }

  public Handlers handlers() {
    return handlers;
  }

  public ConnectionLimit connectionLimit() {
    return connectionLimit;
  }

  Preface preface() {
    return preface;
  }

  public void add(Drainable connection) {
    synchronized (connections) {
      connections.add(connection);
    }
    if (closed.get()) {
      connection.beginShutdown();
    }
  }

  public void remove(Drainable connection) {
    synchronized (connections) {
      connections.remove(connection);
    }
    endIfDrained();
  }

  public List<Drainable> connections() {
    synchronized (connections) {
      return List.copyOf(connections);
    }
  }

  /**
   * Completes the shutdown once no connections and handlers are left. It checks the connections
   * first, because no further handler can begin once they are gone.
   */
  private void endIfDrained() {
    if (closed.get()
        && connections().isEmpty()
        && (overdue || handlers.isIdle())
        && drained.getCount() > 0) {
      drained.countDown();
      closeOwned();
    }
  }

  /** Drains the connections, and waits for that unless a handler or a transport calls it. */
  public void close() {
    if (closed.compareAndSet(false, true)) {
      listener.close();
      connections().forEach(Drainable::beginShutdown);
      handlers.subscriptions().close(); // Afterwards, so that clients subscribe again elsewhere.
      endIfDrained();
      if (drained.getCount() > 0) {
        endAfterDrainTime();
      }
    }
    if (drained.getCount() > 0 && !transport.isTransportThread() && CallScope.current() == null) {
      awaitEnd();
    }
  }

  /**
   * Schedules a task that closes the connections still open after the drain time. The task is never
   * cancelled: without connections it does nothing, and Netty's threads reject a cancellation once
   * they have ended.
   */
  private void endAfterDrainTime() {
    try {
      ScheduledFuture<?> _ =
          transport
              .executor()
              .schedule(
                  () -> {
                    overdue = true;
                    connections().forEach(Drainable::endShutdown);
                    endIfDrained();
                  },
                  drainNanos,
                  TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The last connection has ended meanwhile, and the transport with it.
    }
  }

  private void awaitEnd() {
    try {
      if (!Blocking.managed(
          () -> drained.await(drainNanos + LAST_BYTES_NANOS, TimeUnit.NANOSECONDS))) {
        closeOwned();
      }
    } catch (InterruptedException e) {
      closeOwned();
      Thread.currentThread().interrupt();
    }
  }

  private void closeOwned() {
    if (ownsTransport) {
      transport.close();
    }
    handlers.close();
  }

  @Override
  public String toString() {
    return "RpcServer[" + Addresses.format(address()) + "]";
  }
}
