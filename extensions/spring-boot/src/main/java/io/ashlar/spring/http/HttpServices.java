package io.ashlar.spring.http;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.config.Endpoints;
import io.ashlar.spring.config.HealthSettings;
import io.ashlar.spring.config.KeylessPolicies;
import io.ashlar.spring.config.Section;
import io.ashlar.spring.guard.Guards;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.http.client.ClientHttpRequestFactory;

/**
 * Sends requests for {@code lb://NAME} to the endpoints of {@code ashlar.http.services.NAME},
 * inside the guard of that service. With {@code ashlar.http.discovery}, a service needs no
 * properties. Other requests pass unchanged. Spring Boot's {@code RestClient.Builder} uses this
 * bean already; wrap other request factories with {@link #around}.
 *
 * <p>A 4xx response does not count as a failure of the service. A 5xx counts against the service,
 * and the caller gets it as a response, too. Only idempotent methods are retried: after an I/O
 * error, 502, 503 or 504, and on another endpoint if there is one. Thread-safe.
 */
public final class HttpServices implements HealthCheck, AutoCloseable {
  private final ExecutorService bodyReaders =
      Executors.newCachedThreadPool(Threads.daemonFactory("ashlar-http-body"));

  /**
   * Limits the number of discovered services, because each one watches the registry and service
   * names may come from untrusted input.
   */
  private static final int MAX_DISCOVERED = 256;

  private static final HttpProperties.Service DISCOVERED_SERVICE_SETTINGS =
      new HttpProperties.Service(List.of(), null, "http", null, HealthSettings.NONE, null);

  private final Map<String, Route> routes =
      new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

  /**
   * The discovered services by name, which is case-sensitive as in the registry. Changed under the
   * lock.
   */
  private final Map<String, Route> discovered = new ConcurrentHashMap<>();

  private final Endpoints endpoints;
  private final Function<String, Route> discovery;
  private final int maxDiscovered;

  /** Serializes adding routes, adding listeners and closing. */
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private final List<Consumer<LoadBalancer>> listeners = new ArrayList<>();
  private boolean isClosed;

  HttpServices(
      HttpProperties properties,
      Guards guards,
      List<BalancerCustomizer> customizers,
      Endpoints endpoints) {
    this.endpoints = endpoints;
    this.discovery = name -> route(name, DISCOVERED_SERVICE_SETTINGS, guards, customizers);
    this.maxDiscovered = properties.discovery() ? MAX_DISCOVERED : 0;
    try {
      if (properties.discovery() && !endpoints.hasRegistry()) {
        throw new Section("ashlar.http").invalid("discovery", true, "needs a Discovery bean");
      }
      properties
          .services()
          .forEach((name, service) -> routes.put(name, route(name, service, guards, customizers)));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private Route route(
      String name,
      HttpProperties.Service service,
      Guards guards,
      List<BalancerCustomizer> customizers) {
    Section section = new Section("ashlar.http.services." + name);
    if (!service.scheme().matches("https?")) {
      throw section.invalid("scheme", service.scheme(), "must be http or https");
    }
    if (service.scheme().equals("https") && service.dns() != null) {
      throw section.invalid(
          "dns",
          service.dns(),
          "not possible with https, whose certificates name hosts; use addresses");
    }
    String guardName = service.guard();
    Guard guard =
        guardName == null
            ? Guard.none()
            : section.child("guard").build(() -> guards.get(guardName));
    Guard withoutRetry = guardName == null ? Guard.none() : guards.withoutRetry(guardName);
    LoadBalancerBuilder builder =
        LoadBalancer.builder()
            .name(name)
            .source(endpoints.source(name, section, service.addresses(), service.dns()));
    section.set(
        "policy", service.policy(), policy -> builder.policy(KeylessPolicies.named(policy)));
    service.health().applyTo(builder, section.child("health"));
    customizers.forEach(customizer -> customizer.customize(name, builder));
    return new Route(
        service, guard, withoutRetry, section.build(() -> KeylessPolicies.build(builder)));
  }

  /**
   * {@return a request factory that balances <code>lb://</code> requests} It runs after all
   * interceptors, so each attempt sends the request as they have modified it.
   *
   * @param delegate sends the attempts, and all other requests
   */
  public ClientHttpRequestFactory around(ClientHttpRequestFactory delegate) {
    return (uri, method) ->
        "lb".equals(uri.getScheme())
            ? new Exchange(uri, method, delegate, routeOf(uri), bodyReaders)
            : delegate.createRequest(uri, method);
  }

  private Route routeOf(URI uri) {
    String name = String.valueOf(uri.getAuthority());
    Route route = routes.getOrDefault(name, discovered.get(name));
    return route == null ? discover(name) : route;
  }

  private Route discover(String name) {
    lock.lock();
    try {
      Route route = discovered.get(name);
      if (route != null) {
        return route;
      }
      if (discovered.size() >= maxDiscovered) {
        removeServicesWithoutEndpoints();
      }
      if (isClosed || discovered.size() >= maxDiscovered) {
        throw new IllegalArgumentException(
            "ashlar.http.services." + name + " is not configured; the services are " + names());
      }
      Route added = discovery.apply(name);
      discovered.put(name, added);
      listeners.forEach(listener -> listener.accept(added.balancer()));
      return added;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes discovered services that have no endpoints, so that unknown names do not use up the
   * capacity for real services. A later request discovers a removed service again.
   */
  private void removeServicesWithoutEndpoints() {
    discovered.forEach((name, route) -> {
      if (route.balancer().snapshot().members().isEmpty()) {
        discovered.remove(name);
        route.balancer().close();
      }
    });
  }

  /** Passes the current balancers and each later one to a listener. */
  void follow(Consumer<LoadBalancer> listener) {
    lock.lock();
    try {
      listeners.add(listener);
      balancers().forEach(listener);
    } finally {
      lock.unlock();
    }
  }

  private List<LoadBalancer> balancers() {
    return Stream.concat(routes.values().stream(), discovered.values().stream())
        .map(Route::balancer)
        .toList();
  }

  @Override
  public String name() {
    return "httpServices";
  }

  @Override
  public Map<String, ?> healthDetails() {
    return Endpoints.healthOf(balancers());
  }

  /** Closes the balancers. */
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
    } finally {
      lock.unlock();
    }
    balancers().forEach(LoadBalancer::close);
    endpoints.close();
    bodyReaders.shutdown();
  }

  @Override
  public String toString() {
    return "HttpServices" + names();
  }

  private List<String> names() {
    return balancers().stream().map(LoadBalancer::name).toList();
  }
}
