package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.config.ListenerConfig;
import io.ashlar.loadbalancer.proxy.config.Settings;
import io.ashlar.loadbalancer.proxy.log.AccessLog;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.log.Recorder;
import io.ashlar.loadbalancer.proxy.log.ReloadStats;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The state that all event loops share. Thread-safe. */
public final class ProxyContext {
  /** The maximum number of rejected connections that stay open to receive an error response. */
  private static final int MAX_REJECTED = 256;

  private final String name;
  private final LongSupplier ticker;
  private final Recorder recorder;
  private final ReloadStats reloads = new ReloadStats();

  private final AtomicInteger connections = new AtomicInteger();

  /** The streams beyond the first one of each connection. */
  private final AtomicInteger streams = new AtomicInteger();

  private final Semaphore rejectionPermits = new Semaphore(MAX_REJECTED);
  private final Map<String, Integer> countsByClient = new ConcurrentHashMap<>();
  private final List<InetSocketAddress> addresses = new CopyOnWriteArrayList<>();
  private volatile Router router;
  private volatile boolean isDraining;

  public ProxyContext(String name, LongSupplier ticker, AccessLog accessLog, Router router) {
    this.name = name;
    this.ticker = ticker;
    this.recorder = new Recorder(accessLog, ticker);
    this.router = router;
  }

  /** Returns the name by which the proxy recognizes its own requests. */
  public String name() {
    return name;
  }

  public long nanoTime() {
    return ticker.getAsLong();
  }

  public Recorder recorder() {
    return recorder;
  }

  public ReloadStats reloads() {
    return reloads;
  }

  /** Returns the bound addresses, in the order of the listeners. */
  public List<InetSocketAddress> addresses() {
    return addresses;
  }

  /** Returns the port of the first listener with TLS. */
  int tlsPort() {
    List<ListenerConfig> listeners = settings().listeners();
    for (int index = 0; index < addresses.size(); index++) {
      if (listeners.get(index).usesTls()) {
        return addresses.get(index).getPort();
      }
    }
    return 443;
  }

  public Settings settings() {
    return router.settings();
  }

  public Router router() {
    return router;
  }

  /** Sets the routes and settings for new requests. */
  public void switchTo(Router next) {
    router = next;
  }

  /**
   * Counts a connection if the limits admit it. Rejected connections and HTTP/2 streams do not
   * count toward {@code maxClients} here, because a single client could otherwise lock out all new
   * clients.
   *
   * @param client null if the client has no limit of its own
   * @return the reason for a rejection, or {@link Cause#NONE}
   */
  public Cause acquireConnection(@Nullable String client) {
    return admit(client, connections, 0);
  }

  /**
   * Counts an additional HTTP/2 stream if the limits admit it. Connections and streams both count
   * toward {@code maxClients} here. Returns the reason for a rejection, or {@link Cause#NONE}.
   */
  public Cause acquireStream(@Nullable String client) {
    return admit(client, streams, connections.get());
  }

  private Cause admit(@Nullable String client, AtomicInteger counter, int otherCount) {
    Settings.ClientLimits limits = settings().limits();
    if (client != null
        && countsByClient.merge(client, 1, Integer::sum) > limits.maxConnectionsPerClient()) {
      decrementClientCount(client);
      return Cause.CLIENT_CONNECTION_LIMIT;
    }
    if (otherCount + counter.incrementAndGet() > limits.maxClients()) {
      counter.decrementAndGet();
      decrementClientCount(client);
      return Cause.TOO_MANY_CLIENTS;
    }
    return Cause.NONE;
  }

  /** Returns the permits for rejected connections to stay open until they get an error response. */
  public Semaphore rejectionPermits() {
    return rejectionPermits;
  }

  public void releaseConnection(@Nullable String client) {
    connections.decrementAndGet();
    decrementClientCount(client);
  }

  public void releaseStream(@Nullable String client) {
    streams.decrementAndGet();
    decrementClientCount(client);
  }

  private void decrementClientCount(@Nullable String client) {
    if (client != null) {
      countsByClient.computeIfPresent(client, (any, count) -> count == 1 ? null : count - 1);
    }
  }

  public boolean isDraining() {
    return isDraining;
  }

  /** Ends each connection after its current requests. */
  public void drain() {
    isDraining = true;
  }
}
