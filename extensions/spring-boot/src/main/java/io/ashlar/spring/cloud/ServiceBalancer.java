package io.ashlar.spring.cloud;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.spring.config.KeylessPolicies;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
 * <p>Spring Cloud supplies two instance lists. The list for the whole service defines the
 * balancer's members. The list for one request may be narrowed by a hint, a sticky session or a
 * retry. It only restricts the choice, so the other members keep their latency and health
 * statistics. Spring Cloud does not announce changes, so a choice whose list differs from the
 * members also reads the list of the whole service, normally from its cache.
 *
 * <p>Choosing an instance does not count as a call, because applications may also choose one
 * without sending anything. {@link LeaseLifecycle} counts the calls. Thread-safe.
 */
final class ServiceBalancer implements ReactorServiceInstanceLoadBalancer, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceBalancer.class);

  /** The balancer's members, which stay the same objects while its topology does. */
  private record MemberIndex(long topology, Map<String, Member> byId) {}

  private final EndpointFeed feed = new EndpointFeed(List.of());
  private final LoadBalancer balancer;

  /** Lazy, as in Spring's own balancers, because some suppliers need the finished context. */
  private final Supplier<ServiceInstanceListSupplier> supplier;

  /** The latest list of the whole service. Written under the lock of the feed. */
  private volatile InstanceIndex members = InstanceIndex.EMPTY;

  /** The latest per-request list that differed from {@link #members}. */
  private volatile InstanceIndex narrowed = InstanceIndex.EMPTY;

  private volatile @Nullable MemberIndex memberIndex;

  /**
   * The round-robin position for choices that get no lease. It starts at a random value, so that
   * several gateways do not all begin with the same server.
   */
  private final AtomicLong roundRobinCursor = new AtomicLong(ThreadLocalRandom.current().nextInt());

  ServiceBalancer(
      LoadBalancerBuilder builder, ObjectProvider<ServiceInstanceListSupplier> suppliers) {
    this.balancer = KeylessPolicies.build(builder.source(feed));
    this.supplier =
        SingletonSupplier.of(() -> suppliers.getIfAvailable(NoopServiceInstanceListSupplier::new));
    LOG.info("Ashlar balances the service {} by {}", balancer.name(), balancer.policy());
  }

  LoadBalancer balancer() {
    return balancer;
  }

  @Override
  @SuppressWarnings("rawtypes") // as in the interface
  public Mono<Response<ServiceInstance>> choose(Request request) {
    ServiceInstanceListSupplier lists = supplier.get();
    return lists
        .get(request)
        .next()
        .flatMap(candidates -> {
          InstanceIndex all = members;
          if (all.size() > 0 && all.matches(candidates)) {
            return Mono.just(respond(candidates, all, request));
          }
          return lists
              .get()
              .next()
              .doOnNext(this::updateMembers)
              .then(Mono.fromSupplier(() -> respond(candidates, indexOf(candidates), request)));
        });
  }

  private Response<ServiceInstance> respond(
      List<ServiceInstance> candidates, InstanceIndex index, Request<?> request) {
    if (candidates.isEmpty()) {
      LOG.warn("No servers are available for the service {}", balancer.name());
      return new EmptyResponse();
    }
    ServiceInstance chosen = candidates.get(index.positionOf(pick(index, request)));
    if (supplier.get() instanceof SelectedInstanceCallback callback) {
      callback.selectedServiceInstance(chosen);
    }
    return new DefaultResponse(chosen);
  }

  private void updateMembers(List<ServiceInstance> instances) {
    if (!members.matches(instances)) {
      InstanceIndex latest = new InstanceIndex(instances);
      synchronized (feed) {
        feed.publish(latest.endpoints());
        members = latest;
      }
    }
  }

  private InstanceIndex indexOf(List<ServiceInstance> candidates) {
    for (InstanceIndex known : List.of(members, narrowed)) {
      if (known.matches(candidates)) {
        return known;
      }
    }
    InstanceIndex latest = new InstanceIndex(candidates);
    narrowed = latest;
    return latest;
  }

  /** Returns the id of a candidate. */
  private String pick(InstanceIndex candidates, Request<?> request) {
    return Requests.willBeCounted(request)
        ? pickByPolicy(candidates, Requests.triedIds(request, balancer.name()))
        : pickRoundRobin(candidates);
  }

  private String pickByPolicy(InstanceIndex candidates, Set<String> tried) {
    try {
      return balancer
          .pick(each -> candidates.contains(each.id()) && !tried.contains(each.id()))
          .endpoint()
          .id();
    } catch (NoEndpointException noneIsLeft) {
      return tried.isEmpty() ? pickAny(candidates) : pickByPolicy(candidates, Set.of());
    }
  }

  /**
   * Picks a healthy candidate in round-robin order, for a choice that gets no lease. The policy
   * would never see the load that these choices cause, and would send them all to one server.
   */
  private String pickRoundRobin(InstanceIndex candidates) {
    Map<String, Member> byId = membersById();
    long first = roundRobinCursor.getAndIncrement();
    for (int skipped = 0; skipped < candidates.size(); skipped++) {
      String id = candidates.idAt(Math.floorMod(first + skipped, candidates.size()));
      Member member = byId.get(id);
      if (member == null || member.health() == HealthState.HEALTHY) {
        roundRobinCursor.addAndGet(skipped);
        return id;
      }
    }
    return pickAny(candidates);
  }

  private Map<String, Member> membersById() {
    ClusterSnapshot snapshot = balancer.snapshot();
    MemberIndex known = memberIndex;
    if (known == null || known.topology != snapshot.topology()) {
      known =
          new MemberIndex(
              snapshot.topology(),
              snapshot.members().stream()
                  .collect(Collectors.toMap(member -> member.endpoint().id(), member -> member)));
      memberIndex = known;
    }
    return known.byId;
  }

  /**
   * Picks a random candidate, regardless of its health. The choice must come from the request's
   * list: a sticky session needs its server even if that server is unhealthy.
   */
  private static String pickAny(InstanceIndex candidates) {
    return candidates.idAt(ThreadLocalRandom.current().nextInt(candidates.size()));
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
