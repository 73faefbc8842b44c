package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Outcome;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoadBalancerMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final EndpointFeed feed = new EndpointFeed(List.of(Endpoint.of("a", "a", 1)));
  private final LoadBalancer balancer = LoadBalancer.builder().name("stock").source(feed).build();

  @Test
  void metersReflectTheBalancersCounts() {
    new LoadBalancerMetrics(balancer).bindTo(registry);

    balancer.lease().close(Outcome.SUCCESS, 5_000_000);
    balancer.lease().close(Outcome.NONE);
    balancer.lease();

    assertThat(
            registry
                .get("ashlar.loadbalancer.calls")
                .tag("outcome", "success")
                .functionCounter()
                .count())
        .isEqualTo(1);
    assertThat(
            registry
                .get("ashlar.loadbalancer.calls")
                .tag("outcome", "cancelled")
                .functionCounter()
                .count())
        .isEqualTo(1);
    assertThat(
            registry.get("ashlar.loadbalancer.latency").functionTimer().mean(TimeUnit.MILLISECONDS))
        .isEqualTo(5);
    assertThat(registry.get("ashlar.loadbalancer.inflight").tag("name", "stock").gauge().value())
        .isEqualTo(1);
    assertThat(registry.get("ashlar.loadbalancer.health").tag("state", "healthy").gauge().value())
        .isEqualTo(1);
    assertThat(registry.get("ashlar.loadbalancer.available").gauge().value()).isEqualTo(1);
    assertThat(registry.get("ashlar.loadbalancer.panic").gauge().value()).isZero();
    assertThat(registry.get("ashlar.loadbalancer.ejections").functionCounter().count()).isZero();
  }

  /** An application refreshes its configuration. */
  @Test
  void showsTheBalancerThatReplacesAClosedOne() {
    new LoadBalancerMetrics(balancer).bindTo(registry);
    balancer.lease().close(Outcome.SUCCESS);
    balancer.close();
    assertThat(registry.getMeters()).isEmpty();

    LoadBalancer next = LoadBalancer.builder().name("stock").source(feed).build();
    new LoadBalancerMetrics(next).bindTo(registry);
    next.lease();

    assertThat(registry.get("ashlar.loadbalancer.inflight").gauge().value()).isEqualTo(1);
    assertThat(registry.get("ashlar.loadbalancer.calls").functionCounters())
        .allSatisfy(counter -> assertThat(counter.count()).isZero());
  }

  /**
   * Most applications create the new object first. Fails if closing removes meters by their names.
   */
  @Test
  void keepsTheMetersOfASuccessorWhenTheOldBalancerIsClosed() {
    new LoadBalancerMetrics(balancer).bindTo(registry);
    LoadBalancer next = LoadBalancer.builder().name("stock").source(feed).build();
    new LoadBalancerMetrics(next).bindTo(registry);
    next.lease();

    balancer.close();
    feed.publish(List.of(Endpoint.of("a", "a", 1), Endpoint.of("b", "b", 1)));

    assertThat(registry.get("ashlar.loadbalancer.available").gauge().value()).isEqualTo(2);
    assertThat(registry.get("ashlar.loadbalancer.inflight").tag("endpoint", "a").gauge().value())
        .isEqualTo(1);
  }

  @Test
  void followsEndpointsThatComeAndGo() {
    new LoadBalancerMetrics(balancer).bindTo(registry);

    feed.publish(List.of(Endpoint.of("b", "b", 1)));

    assertThat(registry.find("ashlar.loadbalancer.inflight").tag("endpoint", "a").gauge()).isNull();
    assertThat(registry.get("ashlar.loadbalancer.inflight").tag("endpoint", "b").gauge().value())
        .isZero();
  }
}
