package io.ashlar.rpc;

import io.ashlar.loadbalancer.policy.LoadMeter;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.rpc.wire.Preface;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers services to other processes.
 *
 * <pre>{@code
 * RpcServer server = RpcServer.builder().port(7000).service(Stock.class, new Warehouse()).build();
 * }</pre>
 *
 * <p><b>Handlers</b> run in threads of their own and may block. Within a handler, the caller's
 * deadline is the {@linkplain io.ashlar.resilience.Deadline#current current} one, and {@link
 * IncomingCall#current} has the metadata. An exception that is no {@link RpcException} is logged
 * here, and the caller learns only that the method has failed.
 *
 * <p><b>Life.</b> The process does not end before the server is closed, unless the server uses a
 * {@linkplain RpcServerBuilder#transport transport} of the application.
 *
 * <p><b>Health.</b> {@code GET /health} on the same port is answered with 200 or 503.
 *
 * <p>Thread-safe.
 */
public final class RpcServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RpcServer.class);

  /** How long the last bytes of a connection that is ended may take. */
  private static final long LAST_BYTES_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Transport transport;
  private final boolean ownsTransport;
  private final Executor executor;
  private final boolean ownsExecutor;
  private final boolean nonBlocking;
  private final @Nullable LoadShedder shedder;
  private final ServerInterceptor[] interceptors;
  private final Map<String, ServedMethod> methods;
  private final BooleanSupplier health;
  private final LongSupplier ticker;
  private final LoadMeter meter;
  private volatile boolean measuring;
  private final Preface preface;
  private final long drainNanos;

  /** In the order in which they came; guarded by itself. */
  private final Set<ServerConnection> connections = new LinkedHashSet<>();

  /** The one-way calls that are being executed. Their clients may have left. */
  private final AtomicInteger oneWayCalls = new AtomicInteger();

  private final AtomicBoolean closed = new AtomicBoolean();

  /** Whether the drain time has passed, so that the server waits for one-way calls no longer. */
  private volatile boolean overdue;

  private final CountDownLatch drained = new CountDownLatch(1);
  private final Listener listener;

  RpcServer(RpcServerBuilder options) {
    this.methods = options.methods();
    this.ownsTransport = options.transport == null;
    this.transport = options.newTransport();
    this.nonBlocking = options.nonBlocking;
    this.shedder = options.shedder;
    this.ownsExecutor = options.executor == null && !nonBlocking;
    this.executor = options.newExecutor();
    this.interceptors = options.interceptors.toArray(ServerInterceptor[]::new);
    this.health = options.health;
    this.ticker = options.ticker;
    this.meter = new LoadMeter(ticker);
    this.preface = prefaceOf(options, methods.values());
    this.drainNanos = options.drainTime.toNanos();
    try {
      this.listener =
          transport.listen(options.address, connection -> new ServerConnection(this, connection));
    } catch (RuntimeException e) {
      closeOwned();
      throw e;
    }
    if (ownsTransport) {
      Thread guard = new Thread(this::awaitDrained, "rpc-server-" + port() + "-open");
      guard.setDaemon(false);
      guard.start();
    }
  }

  /** Only a server with one-way methods has a limit for them. */
  private static Preface prefaceOf(RpcServerBuilder options, Collection<ServedMethod> methods) {
    Preface limits = Preface.of(options.maxMessage, options.maxStreams);
    return methods.stream().anyMatch(method -> method.style() == CallStyle.ONE_WAY)
        ? limits.withOneWay(options.maxStreams)
        : limits;
  }

  /** Runs in the only thread of a server that is no daemon, and so keeps the process alive. */
  private void awaitDrained() {
    try {
      drained.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns a builder.
   *
   * @return a builder that needs no more than a service
   */
  public static RpcServerBuilder builder() {
    return new RpcServerBuilder();
  }

  /**
   * Returns the address at which the server listens.
   *
   * @return the address, with the port that was chosen
   */
  public InetSocketAddress address() {
    return listener.address();
  }

  /**
   * Returns the port.
   *
   * @return the port of the {@link #address}
   */
  public int port() {
    return address().getPort();
  }

  /**
   * Returns the methods with their numbers of calls, for people.
   *
   * @return a line for each method
   */
  public String describe() {
    return new TreeMap<>(methods)
        .values().stream()
            .map(method ->
                method.name()
                    + ": "
                    + method.stats().total()
                    + " calls, "
                    + method.stats().failures()
                    + " failed")
            .collect(Collectors.joining("\n"));
  }

  @Nullable ServedMethod method(String name) {
    return methods.get(name);
  }

  Collection<ServedMethod> methods() {
    return methods.values();
  }

  /** Returns whether the server takes calls. An exception of the check must end no connection. */
  boolean isHealthy() {
    try {
      return !closed.get() && health.getAsBoolean();
    } catch (Throwable e) {
      LOG.error("the health check of {} failed", this, e);
      return false;
    }
  }

  boolean isClosed() {
    return closed.get();
  }

  /**
   * Returns the load for a client that asks. From then on it is measured, which costs each call.
   */
  LoadReport measuredLoad() {
    measuring = true;
    return meter.report();
  }

  /**
   * Counts a call that begins; returns the argument of {@link #end}, or -1 without measurements.
   */
  int begin() {
    return measuring ? meter.begin() : -1;
  }

  void end(int before, long latencyNanos) {
    if (before >= 0) {
      meter.end(before, latencyNanos);
    }
  }

  void beginOneWay() {
    oneWayCalls.incrementAndGet();
  }

  void endOneWay() {
    if (oneWayCalls.decrementAndGet() == 0) {
      endIfDrained();
    }
  }

  boolean isNonBlocking() {
    return nonBlocking;
  }

  Executor executor() {
    return executor;
  }

  @Nullable LoadShedder shedder() {
    return shedder;
  }

  ServerInterceptor[] interceptors() {
    return interceptors;
  }

  LongSupplier ticker() {
    return ticker;
  }

  Preface preface() {
    return preface;
  }

  void add(ServerConnection connection) {
    synchronized (connections) {
      connections.add(connection);
    }
    if (closed.get()) {
      connection.beginShutdown();
    }
  }

  void remove(ServerConnection connection) {
    synchronized (connections) {
      connections.remove(connection);
    }
    endIfDrained();
  }

  List<ServerConnection> connections() {
    synchronized (connections) {
      return List.copyOf(connections);
    }
  }

  /** Checks the connections first, because without them no further one-way call can begin. */
  private void endIfDrained() {
    if (closed.get()
        && connections().isEmpty()
        && (overdue || oneWayCalls.get() == 0)
        && drained.getCount() > 0) {
      drained.countDown();
      closeOwned();
    }
  }

  /**
   * Shuts down without losing a call: accepts no more connections, asks the clients to make their
   * further calls elsewhere, and waits until the running ones have ended, one-way calls included,
   * but not longer than the {@linkplain RpcServerBuilder#drainTime drain time}. If another thread
   * is closing the server already, the method waits as well.
   *
   * <p>A handler may call it: the method does not wait then, because the handler's own call is
   * running. A transport or an executor that was given to the builder stays open.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      listener.close();
      connections().forEach(ServerConnection::beginShutdown);
      endIfDrained();
      if (drained.getCount() > 0) {
        endAfterDrainTime();
      }
    }
    if (drained.getCount() > 0 && !transport.isTransportThread() && ServedCall.current() == null) {
      awaitEnd();
    }
  }

  /**
   * Ends the connections that remain then. This is never cancelled: without connections it does
   * nothing, and Netty's threads reject a cancellation once they have ended.
   */
  private void endAfterDrainTime() {
    try {
      ScheduledFuture<?> unused =
          transport
              .executor()
              .schedule(
                  () -> {
                    overdue = true;
                    connections().forEach(ServerConnection::endShutdown);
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
      if (!drained.await(drainNanos + LAST_BYTES_NANOS, TimeUnit.NANOSECONDS)) {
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
    if (ownsExecutor && executor instanceof ExecutorService service) {
      service.shutdown();
    }
  }

  @Override
  public String toString() {
    return "RpcServer[" + HostAndPort.of(address()) + "]";
  }
}
