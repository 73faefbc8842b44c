package io.ashlar.loadbalancer.proxy;

import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.proxy.admin.AdminServer;
import io.ashlar.loadbalancer.proxy.admin.MetricsPage;
import io.ashlar.loadbalancer.proxy.admin.ProxyMeters;
import io.ashlar.loadbalancer.proxy.config.ConfigDiff;
import io.ashlar.loadbalancer.proxy.config.Settings;
import io.ashlar.loadbalancer.proxy.listener.Engine;
import io.ashlar.loadbalancer.proxy.log.AccessLog;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reverse proxy for HTTP/1.1 and HTTP/2, with or without TLS. It accepts requests as soon as it
 * is started.
 *
 * <pre>{@code
 * try (ReverseProxy proxy = ReverseProxy.start(ProxyConfig.load(Path.of("lb.yaml")))) {
 *   System.out.println("http://" + proxy.address());
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class ReverseProxy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReverseProxy.class);

  private final EventLoopGroup group;
  private final Engine engine;
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  /** Serializes {@link #reload} and {@link #close}. */
  private final ReentrantLock lifecycleLock = new ReentrantLock();

  // Written during the start.
  private volatile @Nullable AdminServer admin;
  private volatile @Nullable AdminServer metrics;

  /** Written under the lock. */
  private volatile boolean isClosed;

  private ReverseProxy(Settings settings, LongSupplier ticker) throws IOException {
    AccessLog accessLog = AccessLog.open(settings.accessLog());
    int threads =
        settings.threads() == 0 ? Runtime.getRuntime().availableProcessors() : settings.threads();
    group =
        new MultiThreadIoEventLoopGroup(
            threads,
            new DefaultThreadFactory("ashlar-proxy", true),
            settings.transport().handlers());
    engine = new Engine(group, settings, accessLog, ticker);
  }

  /**
   * Starts a proxy. It first warms up the JVM by sending requests to itself for the configured
   * time, so that the requests of its first clients are fast.
   *
   * @param config the configuration
   * @return an open proxy
   * @throws IOException if an address cannot be used, or the access log cannot be opened
   * @throws ProxyConfigException if a cluster has the option {@code source}
   */
  public static ReverseProxy start(ProxyConfig config) throws IOException {
    return start(config, Map.of());
  }

  /**
   * Starts a proxy whose clusters may get their servers from a registry. A cluster names one of the
   * sources in its configuration. Endpoints with a priority above 0 are backups.
   *
   * @param config the configuration
   * @param sources by name; the proxy subscribes now, and unsubscribes when it is closed
   * @return an open proxy
   * @throws IOException if an address cannot be used, or the access log cannot be opened
   * @throws ProxyConfigException if a cluster names a source that is missing
   */
  public static ReverseProxy start(
      ProxyConfig config, Map<String, ? extends EndpointSource> sources) throws IOException {
    return start(config, sources, System::nanoTime);
  }

  static ReverseProxy start(
      ProxyConfig config, Map<String, ? extends EndpointSource> sources, LongSupplier ticker)
      throws IOException {
    Settings settings = config.settings;
    ReverseProxy proxy = new ReverseProxy(settings, ticker);
    boolean isStarted = false;
    try {
      // Create the metrics page before the engine starts, so that its histograms miss no request.
      MetricsPage page =
          settings.admin() != null || settings.metrics() != null
              ? new MetricsPage(proxy.engine)
              : null;
      WarmUp.run(proxy.group, settings);
      proxy.engine.start(sources);
      proxy.admin = proxy.serve(settings.admin(), page, false);
      proxy.metrics = proxy.serve(settings.metrics(), page, true);
      isStarted = true;
      return proxy;
    } catch (IllegalArgumentException e) {
      throw new ProxyConfigException(String.valueOf(e.getMessage()), e);
    } finally {
      if (!isStarted) {
        proxy.close();
      }
    }
  }

  private @Nullable AdminServer serve(
      @Nullable InetSocketAddress address, @Nullable MetricsPage page, boolean isReadOnly)
      throws IOException {
    return address == null
        ? null
        : new AdminServer(address, engine.context(), Objects.requireNonNull(page), isReadOnly);
  }

  /** Registers the meters until this proxy is closed. */
  void bind(MeterRegistry registry, Tags tags) {
    ProxyMeters meters = new ProxyMeters(engine, registry, tags);
    CompletableFuture<?> _ = stopped.thenRun(meters::remove);
    engine.observe(meters::refresh);
  }

  /**
   * Changes the configuration while requests continue. Servers that both configurations contain
   * keep their health and statistics. In-flight requests to removed servers are completed. Blocks
   * while new names are resolved.
   *
   * @param next the new configuration
   * @return the changes, a line for each; empty if there are none
   * @throws ProxyConfigException if the addresses of the listeners, {@code admin}, {@code metrics},
   *     {@code threads}, {@code transport} or {@code accessLog} differ, which requires a restart.
   *     The current configuration then stays in effect
   * @throws IllegalStateException if the proxy is closed
   */
  public List<String> reload(ProxyConfig next) {
    lifecycleLock.lock();
    try {
      if (isClosed) {
        throw new IllegalStateException("the proxy is closed");
      }
      List<String> changes = ConfigDiff.between(engine.context().settings(), next.settings);
      if (changes.isEmpty()) {
        engine.context().reloads().clearError();
      } else {
        engine.update(next.settings);
        engine.context().reloads().apply();
        LOG.info("the configuration has changed: {}", changes);
      }
      return changes;
    } catch (IllegalArgumentException e) {
      reject(String.valueOf(e.getMessage()));
      throw new ProxyConfigException(String.valueOf(e.getMessage()), e);
    } finally {
      lifecycleLock.unlock();
    }
  }

  boolean isOpen() {
    return !isClosed;
  }

  /** Counts and logs a configuration that cannot be used. The current one stays. */
  void reject(String reason) {
    engine.context().reloads().reject(reason);
    LOG.warn("the new configuration is rejected, and the current one stays: {}", reason);
  }

  /** {@return the address of the first listener, with its actual port} */
  public InetSocketAddress address() {
    return addresses().get(0);
  }

  /**
   * {@return the addresses of all listeners in the order of the configuration, with their actual
   * ports}
   */
  public List<InetSocketAddress> addresses() {
    return List.copyOf(engine.context().addresses());
  }

  /** {@return the address of the admin page with its actual port, or empty if there is none} */
  public Optional<InetSocketAddress> adminAddress() {
    return Optional.ofNullable(admin).map(AdminServer::address);
  }

  /**
   * {@return the read-only address for metrics and probes with its actual port, or empty if there
   * is none}
   */
  public Optional<InetSocketAddress> metricsAddress() {
    return Optional.ofNullable(metrics).map(AdminServer::address);
  }

  /**
   * Stops accepting connections, waits up to {@code drainTimeout} for in-flight requests, and
   * closes all connections. Within that time, a connection that has had no request yet gets two
   * seconds to begin its first one. Idempotent.
   */
  @Override
  public void close() {
    lifecycleLock.lock();
    try {
      if (!isClosed) {
        isClosed = true;
        stop();
      }
    } finally {
      lifecycleLock.unlock();
    }
  }

  private void stop() {
    try {
      engine.close();
    } finally {
      Stream.of(admin, metrics).filter(Objects::nonNull).forEach(AdminServer::close);
      group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
      engine.context().recorder().accessLog().close();
      stopped.complete(true);
    }
  }

  @Override
  public String toString() {
    return "ReverseProxy[" + addresses() + ", " + engine.context().settings() + "]";
  }
}
