package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.loadbalancer.health.OutlierRules;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Combinations of features that must not keep calls away from the endpoints that work. */
class LastingOutageTest {
  private static final Endpoint PRIMARY = Endpoint.of("primary", "localhost", 1);
  private static final Endpoint BACKUP = Endpoint.of("backup", "localhost", 2).withPriority(1);

  private final AtomicLong nanos = new AtomicLong();
  private final EndpointFeed feed = new EndpointFeed(List.of(PRIMARY, BACKUP));
  private final LoadBalancerBuilder builder =
      LoadBalancer.builder().source(feed).ticker(nanos::get);

  @Test
  void drainIsForgottenOnceTheRemovedEndpointHasNoCalls() {
    try (LoadBalancer balancer = builder.build()) {
      Lease running = balancer.lease();
      balancer.drain(PRIMARY.id());
      feed.publish(List.of(BACKUP));
      running.close(Outcome.SUCCESS);

      feed.publish(List.of(PRIMARY, BACKUP));

      assertThat(balancer.pick().endpoint()).isEqualTo(PRIMARY);
    }
  }

  @Test
  void callsLeaveASubsetWhoseEndpointsAreAllBusyWithTheirTrials() {
    List<Endpoint> endpoints =
        IntStream.range(100, 200)
            .mapToObj(port -> Endpoint.of("e" + port, "localhost", port))
            .toList();
    List<Endpoint> subset = endpoints.subList(0, 20);
    feed.publish(endpoints);
    try (LoadBalancer balancer = builder.caller(0, 5).policy(Policies.named("subset")).build()) {
      subset.forEach(endpoint -> failRepeatedly(balancer, endpoint));
      outlastEjections();
      for (int trial = 0; trial < subset.size(); trial++) {
        assertThat(balancer.lease().endpoint()).isIn(subset);
      }

      assertThat(balancer.lease().endpoint()).isNotIn(subset);
    }
  }

  @Test
  void lastEndpointIsNotEjectedWhenItFailsOnTrial() {
    try (LoadBalancer balancer = builder.build()) {
      failRepeatedly(balancer, BACKUP);
      outlastEjections();
      failRepeatedly(balancer, PRIMARY);

      balancer.lease().close(Outcome.FAILURE);

      assertThat(balancer.pick().endpoint()).isEqualTo(BACKUP);
    }
  }

  @Test
  void endpointsWithoutWeightOrOnTrialDoNotReplaceTheLastOneInService() {
    feed.publish(List.of(PRIMARY, BACKUP, Endpoint.of("idle", "localhost", 3).withWeight(0)));
    try (LoadBalancer balancer = builder.build()) {
      failRepeatedly(balancer, PRIMARY);
      failRepeatedly(balancer, BACKUP);
      assertThat(balancer.pick().endpoint()).isEqualTo(BACKUP);

      outlastEjections();
      balancer.lease(PRIMARY::equals).close(Outcome.FAILURE);
      assertThat(balancer.pick().endpoint()).isEqualTo(BACKUP);
    }
  }

  @Test
  void errorOfALoadProbeDoesNotFailTheCall() {
    builder.policy(
        Policies.prequal((endpoint, callback) -> {
          throw new AssertionError("a broken probe");
        }));
    try (LoadBalancer balancer = builder.build()) {
      assertThat(balancer.lease().endpoint()).isEqualTo(PRIMARY);
    }
  }

  @Test
  void feedDoesNotKeepAListWithDuplicateIds() {
    assertThatIllegalArgumentException().isThrownBy(() -> feed.publish(List.of(BACKUP, BACKUP)));

    try (LoadBalancer balancer = builder.build()) {
      assertThat(balancer.pick().endpoint()).isEqualTo(PRIMARY);
    }
  }

  @Test
  void endlessEjectionIsRejected() {
    Duration forever = ChronoUnit.FOREVER.getDuration();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> OutlierRules.ofDefaults().ejections(Duration.ofSeconds(1), forever, 1))
        .withMessageContaining("maxEjection");
  }

  private static void failRepeatedly(LoadBalancer balancer, Endpoint endpoint) {
    for (int call = 0; call < OutlierRules.ofDefaults().consecutiveFailures(); call++) {
      balancer.lease(endpoint::equals).close(Outcome.FAILURE);
    }
  }

  private void outlastEjections() {
    nanos.addAndGet(OutlierRules.ofDefaults().baseEjection().plusSeconds(1).toNanos());
  }
}
