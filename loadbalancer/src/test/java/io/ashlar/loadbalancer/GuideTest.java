package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.health.HttpProbe;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Compiles and runs the snippets of the guide that are too short to show a feature at work. */
class GuideTest {
  private final Endpoint a = Endpoint.of("a", "10.0.0.1", 8080);
  private final Endpoint b = Endpoint.of("b", "10.0.0.2", 8080);
  private final Stock stock = endpoint -> endpoint.id().length();

  /** A client of some service. */
  private interface Stock {
    int query(Endpoint endpoint);
  }

  @Test
  void picksAnEndpointForACall() {
    // snippet: first
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(
                EndpointSource.fixed(
                    Endpoint.of("a", "10.0.0.1", 8080), Endpoint.of("b", "10.0.0.2", 8080)))
            .build();

    int left = balancer.call(endpoint -> stock.query(endpoint));
    // end

    assertThat(left).isEqualTo(1);
    assertThat(balancer.snapshot().members())
        .allSatisfy(member -> assertThat(member.inFlight()).isZero());
  }

  @Test
  void triesAnotherEndpointAfterAFailure() {
    LoadBalancer balancer = LoadBalancer.builder().source(EndpointSource.fixed(a, b)).build();
    Endpoint first = balancer.pick().endpoint();

    // snippet: retry
    Lease second = balancer.lease(endpoint -> !endpoint.id().equals(first.id()));
    // end

    assertThat(second.endpoint()).isNotEqualTo(first);
  }

  @Test
  void monitorsTheHealthOfItsEndpoints() {
    EndpointSource endpoints = EndpointSource.fixed(a, b);

    // snippet: health
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(endpoints)
            .checks(ActiveChecks.by(new HttpProbe("/health")).within(Duration.ofMillis(500)))
            .breaker(breaker -> breaker.failureRate(0.3))
            .slowStart(Duration.ofSeconds(30))
            .build();
    // end

    assertThat(balancer.pick().endpoint()).isIn(a, b);
    balancer.close();
  }
}
