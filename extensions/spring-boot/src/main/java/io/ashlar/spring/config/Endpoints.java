package io.ashlar.spring.config;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.resilience.concurrent.Threads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** Turns addresses into sources of endpoints, and owns the thread that polls the DNS. */
public final class Endpoints implements AutoCloseable {
  private static final Duration DNS_INTERVAL = Duration.ofSeconds(10);

  private final ScheduledExecutorService scheduler;
  private final @Nullable Discovery discovery;

  /**
   * Creates an object whose thread starts when it is first needed.
   *
   * @param discovery the registry, or null if there is none
   */
  public Endpoints(@Nullable Discovery discovery) {
    this.discovery = discovery;
    scheduler = Executors.newSingleThreadScheduledExecutor(Threads.daemonFactory("ashlar-dns"));
  }

  /** {@return whether a service registry is available} */
  public boolean hasRegistry() {
    return discovery != null;
  }

  /**
   * {@return the endpoint source for the addresses or the DNS name, or the registry's source if
   * neither is set}
   *
   * @param service the name in the registry
   * @param section where the properties are
   * @param addresses the property {@code addresses}: each as {@code host:port}
   * @param dns the property {@code dns}: a {@code host:port} whose addresses are the endpoints
   */
  public EndpointSource source(
      String service, Section section, List<String> addresses, @Nullable String dns) {
    if (addresses.isEmpty() && dns == null && discovery != null) {
      return section.build(() -> discovery.source(service));
    }
    if (addresses.isEmpty() == (dns == null)) {
      throw section.invalid(
          "addresses", addresses, "set either addresses or dns, or declare a Discovery bean");
    }
    if (dns != null) {
      InetSocketAddress name = parse(section, "dns", dns);
      return EndpointSource.dns(name.getHostString(), name.getPort(), DNS_INTERVAL, scheduler);
    }
    List<Endpoint> endpoints = new ArrayList<>();
    for (String text : addresses) {
      InetSocketAddress address = parse(section, "addresses", text);
      endpoints.add(Endpoint.of(text, address.getHostString(), address.getPort()));
    }
    return EndpointSource.fixed(endpoints);
  }

  private static InetSocketAddress parse(Section section, String name, String text) {
    if (text.matches("(\\[[^\\]]+]|[^:/\\s]+):\\d{1,5}")) {
      int colon = text.lastIndexOf(':');
      int port = Integer.parseInt(text.substring(colon + 1));
      if (port >= 1 && port <= 65_535) {
        return InetSocketAddress.createUnresolved(
            text.substring(0, colon).replaceAll("[\\[\\]]", ""), port);
      }
    }
    throw section.invalid(name, text, "must be host:port, without a scheme");
  }

  /**
   * {@return the health of each endpoint, by the name of its balancer and by its id}
   *
   * @param balancers the balancers to describe
   */
  public static Map<String, Map<String, String>> healthOf(List<LoadBalancer> balancers) {
    Map<String, Map<String, String>> details = new TreeMap<>();
    for (LoadBalancer balancer : balancers) {
      Map<String, String> states = details.computeIfAbsent(balancer.name(), any -> new TreeMap<>());
      balancer
          .snapshot()
          .members()
          .forEach(member -> states.put(member.endpoint().id(), member.health().name()));
    }
    return details;
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
