package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.loadbalancer.health.OutlierRules;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

  /** With the limit on ejections, light traffic stayed with the rest of the dead zone forever. */
  @Test
  void callsLeaveAFailedZoneInLightTraffic() {
    try (LoadBalancer balancer = zoneAware(2, 4)) {
      for (int call = 0; call < 10; call++) {
        nanos.addAndGet(Duration.ofSeconds(3).toNanos());
        Lease lease = balancer.lease();
        lease.close(lease.endpoint().zone().equals("here") ? Outcome.FAILURE : Outcome.SUCCESS);
      }

      assertThat(balancer.snapshot().members())
          .filteredOn(member -> member.has(HealthReason.EJECTED))
          .hasSize(2);
      assertThat(balancer.pick().endpoint().zone()).isEqualTo("there");
    }
  }

  /** Panic mode once sent every call back to the dead zone. */
  @Test
  void panicModeDoesNotPreferAFailedZone() {
    try (LoadBalancer balancer = zoneAware(4, 2)) {
      for (int index = 0; index < 4; index++) {
        failRepeatedly(balancer, balancer.snapshot().member(index).endpoint());
      }
      nanos.addAndGet(Duration.ofSeconds(20).toNanos());
      balancer.lease().close(Outcome.NONE);

      assertThat(balancer.snapshot().isPanic()).isTrue();
      assertThat(Stream.generate(() -> balancer.pick().endpoint().zone()).limit(6))
          .contains("there");
    }
  }

  private LoadBalancer zoneAware(int local, int remote) {
    feed.publish(
        IntStream.range(0, local + remote)
            .mapToObj(
                i -> Endpoint.of("e" + i, "localhost", i).withZone(i < local ? "here" : "there"))
            .toList());
    SplittableRandom random = new SplittableRandom(1);
    return builder
        .zone("here")
        .random(() -> random)
        .policy(Policies.zoneAware(Policies.roundRobin()))
        .build();
  }

  /** One expired time limit once counted for each of its calls, and opened every circuit. */
  @Test
  void oneLateRequestWithManyCallsCountsOnceForEachEndpoint() {
    Simulation simulation = Simulation.of(1);
    TimeLimiter limiter =
        TimeLimiter.builder(Duration.ofSeconds(1))
            .scheduler(simulation.executor())
            .ticker(simulation.ticker())
            .build();
    try (LoadBalancer balancer = builder.breaker(breaker -> breaker).build()) {
      var unused =
          limiter.callAsync(() ->
              CompletableFuture.allOf(
                  Stream.generate(
                          () -> balancer.callAsync(endpoint -> new CompletableFuture<String>()))
                      .limit(100)
                      .toArray(CompletableFuture<?>[]::new)));

      simulation.runFor(Duration.ofSeconds(2));

      assertThat(balancer.lease().endpoint()).isEqualTo(PRIMARY);
      assertThat(balancer.pick().totals().failed()).isEqualTo(1);
    }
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
