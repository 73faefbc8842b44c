package io.ashlar.spring.cloud;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.NoEndpointException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.core.NoopServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Mono;

/**
 * Chooses the instances of one service for Spring Cloud.
 *
 * <p>Spring Cloud has two lists. That of the whole service supplies the balancer's members. That of
 * a request may be narrowed by a hint, a sticky session or a retry, and only restricts the choice,
 * so that the other members keep their latencies and their health. Spring Cloud does not announce
 * changes, so each choice reads both lists, normally from its cache.
 *
 * <p>A choice counts no call, because applications also choose without sending anything. {@link
 * LeaseLifecycle} counts the calls. Thread-safe.
 */
final class ServiceBalancer implements ReactorServiceInstanceLoadBalancer, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceBalancer.class);

  private final EndpointFeed feed = new EndpointFeed(List.of());
  private final LoadBalancer balancer;

  /** Lazy, as in Spring's own balancers, because some suppliers need the finished context. */
  private final Supplier<ServiceInstanceListSupplier> supplier;

  @GuardedBy("feed")
  private List<Endpoint> published = List.of();

  ServiceBalancer(
      LoadBalancerBuilder builder, ObjectProvider<ServiceInstanceListSupplier> suppliers) {
    this.balancer = builder.source(feed).build();
    this.supplier =
        SingletonSupplier.of(() -> suppliers.getIfAvailable(NoopServiceInstanceListSupplier::new));
    LOG.info("Ashlar balances the service {} by {}", balancer.name(), balancer.policy());
  }

  /**
   * Returns the endpoint id of an instance. Its own instance ID is optional, so it cannot serve.
   */
  static String idOf(ServiceInstance instance) {
    return instance.getHost() + ":" + instance.getPort();
  }

  LoadBalancer balancer() {
    return balancer;
  }

  @Override
  @SuppressWarnings("rawtypes") // as in the interface
  public Mono<Response<ServiceInstance>> choose(Request request) {
    ServiceInstanceListSupplier lists = supplier.get();
    return lists
        .get()
        .next()
        .doOnNext(this::updateMembers)
        .then(lists.get(request).next())
        .map(candidates -> {
          if (candidates.isEmpty()) {
            LOG.warn("No servers are available for the service {}", balancer.name());
            return new EmptyResponse();
          }
          ServiceInstance chosen = pick(candidates);
          if (lists instanceof SelectedInstanceCallback callback) {
            callback.selectedServiceInstance(chosen);
          }
          return new DefaultResponse(chosen);
        });
  }

  private void updateMembers(List<ServiceInstance> instances) {
    // Sorted, because registries shuffle their lists. Spring expresses a weight by repetition.
    Map<String, Endpoint> byId = new TreeMap<>();
    for (ServiceInstance instance : instances) {
      byId.compute(idOf(instance), (id, same) -> same == null ? endpoint(instance) : heavier(same));
    }
    List<Endpoint> endpoints = List.copyOf(byId.values());
    synchronized (feed) {
      if (!endpoints.equals(published)) {
        feed.publish(endpoints);
        published = endpoints;
      }
    }
  }

  /** An instance without a port, such as an external name in Kubernetes, reports -1. */
  private static Endpoint endpoint(ServiceInstance instance) {
    return Endpoint.of(idOf(instance), instance.getHost(), Math.max(0, instance.getPort()));
  }

  private static Endpoint heavier(Endpoint endpoint) {
    return endpoint.withWeight(Math.min(endpoint.weight() + 1, Endpoint.MAX_WEIGHT));
  }

  private ServiceInstance pick(List<ServiceInstance> candidates) {
    Map<String, ServiceInstance> byId = new HashMap<>();
    candidates.forEach(instance -> byId.putIfAbsent(idOf(instance), instance));
    try {
      Endpoint picked = balancer.pick(endpoint -> byId.containsKey(endpoint.id())).endpoint();
      return Objects.requireNonNull(byId.get(picked.id()));
    } catch (NoEndpointException noneIsHealthy) {
      // The list is binding: a sticky session needs its server even if that server is ejected.
      return candidates.get(ThreadLocalRandom.current().nextInt(candidates.size()));
    }
  }

  @Override
  public void close() {
    balancer.close();
  }

  @Override
  public String toString() {
    return "ServiceBalancer[" + balancer.name() + ", " + balancer.policy() + "]";
  }
}
