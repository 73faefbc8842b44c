package io.ashlar.loadbalancer.proxy.config;

import io.ashlar.loadbalancer.proxy.route.AddressFilter;
import io.ashlar.loadbalancer.proxy.route.AddressRange;
import io.ashlar.loadbalancer.proxy.route.Route;
import io.ashlar.loadbalancer.proxy.route.TrustedProxies;
import io.ashlar.resilience.limiter.Limit;
import io.netty.util.internal.PlatformDependent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A validated configuration, with options named as in the file. Everything that can fail is done
 * while it is parsed. Immutable.
 *
 * @param traceSampling negative if the proxy creates no traces
 * @param values all options as strings by their path, for {@link ConfigDiff}
 */
public record Settings(
    List<ListenerConfig> listeners,
    @Nullable InetSocketAddress admin,
    @Nullable String adminToken,
    @Nullable InetSocketAddress metrics,
    int threads,
    Transport transport,
    Duration warmUp,
    @Nullable String accessLog,
    double traceSampling,
    Timeouts timeouts,
    ClientLimits limits,
    TrustedProxies trustedProxies,
    Map<String, ClusterConfig> clusters,
    List<Route> routes,
    Map<String, List<String>> values) {
  private static final int MAX_THREADS = 1_024;

  /**
   * The time limits of clients.
   *
   * @param pauseNanos the longest pause within a request or response (option {@code timeout})
   * @param headNanos the time to send a complete request head
   * @param idleNanos how long a connection may be idle between requests
   * @param tunnelNanos how long a tunnel may be idle
   * @param drainNanos how long a stopping proxy waits for in-flight requests
   */
  public record Timeouts(
      long pauseNanos, long headNanos, long idleNanos, long tunnelNanos, long drainNanos) {}

  /** The limits of clients that apply to all routes. */
  public record ClientLimits(
      int maxClients,
      int maxConnectionsPerClient,
      int maxStreams,
      long memoryBytes,
      @Nullable Limit rate,
      AddressFilter addresses) {}

  /**
   * Parses a configuration.
   *
   * @throws IllegalArgumentException if it has an error
   */
  public static Settings parse(String yaml, Map<String, String> environment) {
    requireNetty();
    return parse(ConfigSection.ofFile(YamlReader.read(yaml), environment));
  }

  private static void requireNetty() {
    try {
      Class.forName("io.netty.channel.IoHandlerFactory", false, Settings.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "the proxy needs Netty 4.2; set netty.version in your build, or run the application jar",
          e);
    }
  }

  private static Settings parse(ConfigSection file) {
    List<ListenerConfig> listeners =
        file.sections("listen", "address").stream().map(ListenerConfig::parse).toList();
    Timeouts timeouts =
        new Timeouts(
            file.parsed("timeout", Values::timeout),
            file.parsed("headTimeout", Values::positiveDuration).toNanos(),
            file.parsed("idleTimeout", Values::timeout),
            file.parsed("tunnelTimeout", Values::timeout),
            file.parsed("drainTimeout", Values::duration).toNanos());
    ClientLimits limits =
        new ClientLimits(
            file.parsed("maxClients", Values::limit),
            file.parsed("maxConnectionsPerClient", Values::limit),
            file.number("maxStreams", 1, 10_000),
            file.parsed("memoryBudget", Settings::memoryBudget),
            file.optional("rateLimit", Values::rate),
            RouteParser.addresses(file));
    TrustedProxies trusted = new TrustedProxies(file.list("trustedProxies", AddressRange::parse));
    checkListeners(file, listeners, trusted);
    Map<String, ClusterConfig> clusters = new LinkedHashMap<>();
    file.named("clusters")
        .forEach((name, section) -> clusters.put(name, ClusterConfig.parse(name, section)));
    return new Settings(
        listeners,
        file.optional("admin", Values::localAddress),
        file.optional("adminToken", Values::secret),
        file.optional("metrics", Values::localAddress),
        file.number("threads", 0, MAX_THREADS),
        file.parsed("transport", Transport::parse),
        file.parsed("warmUp", Values::duration),
        file.optional("accessLog", text -> Values.path(text).toString()),
        file.isNone("traceSampling") ? -1 : file.parsed("traceSampling", Values::share),
        timeouts,
        limits,
        trusted,
        Collections.unmodifiableMap(clusters),
        RouteParser.parse(
            file, clusters.keySet(), timeouts.pauseNanos, file.parsed("maxBodySize", Values::size)),
        Collections.unmodifiableMap(file.read()));
  }

  /**
   * Parses the memory budget. {@code auto} is a quarter of the heap limit or of the direct memory
   * limit, whichever is smaller, because buffers are direct and requests are on the heap.
   */
  private static long memoryBudget(String text) {
    long available =
        Math.min(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory());
    long bytes = text.equals("auto") ? available / 4 : Values.size(text);
    if (bytes < 1 << 20) {
      throw new IllegalArgumentException("the value is less than 1MiB");
    }
    return bytes;
  }

  private static void checkListeners(
      ConfigSection file, List<ListenerConfig> listeners, TrustedProxies trusted) {
    if (listeners.isEmpty()) {
      throw file.error("listen", "at least one listener is needed");
    }
    Set<InetSocketAddress> addresses = new HashSet<>();
    for (ListenerConfig listener : listeners) {
      if (listener.address().getPort() != 0 && !addresses.add(listener.address())) {
        throw file.error("listen", listener.address() + " is listed twice");
      }
      if (listener.httpsPort() == ListenerConfig.TLS_LISTENER
          && listeners.stream().noneMatch(ListenerConfig::usesTls)) {
        throw file.error("listen", "redirectToHttps needs a listener with certificates, or a port");
      }
      if (listener.proxyProtocol() && trusted.ranges().isEmpty()) {
        throw file.error(
            "listen",
            "proxyProtocol needs trustedProxies, because any sender could forge an address");
      }
    }
  }

  /** Leaves out the values, because some are secrets. */
  @Override
  public String toString() {
    return listeners.size()
        + " listeners, "
        + routes.size()
        + " routes, clusters "
        + clusters.keySet();
  }
}
