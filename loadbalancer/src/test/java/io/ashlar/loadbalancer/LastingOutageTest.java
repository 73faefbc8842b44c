package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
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

  /** Fails if the limit on ejections keeps light traffic with the rest of the dead zone forever. */
  @Test
  void callsLeaveAFailedZoneInLightTraffic() {
    try (LoadBalancer balancer = zoneAware(2, 4)) {
      int failed = 0;
      for (int call = 0; call < 200; call++) {
        nanos.addAndGet(Duration.ofSeconds(3).toNanos());
        Lease lease = balancer.lease();
        boolean isDead = lease.endpoint().zone().equals("here");
        lease.close(isDead ? Outcome.FAILURE : Outcome.SUCCESS);
        failed += isDead ? 1 : 0;
      }

      // In these ten minutes, a dead endpoint gets five calls, and then a probe after each of its
      // 36
      // growing ejections and at most 15 of the longest ones.
      assertThat(failed).isLessThanOrEqualTo(2 * (5 + 36 + 15));
    }
  }

  private LoadBalancer zoneAware(int local, int remote) {
    feed.publish(
        IntStream.range(0, local + remote)
            .mapToObj(
                i -> Endpoint.of("e" + i, "localhost", i).withZone(i < local ? "here" : "there"))
            .toList());
    SplittableRandom random = new SplittableRandom(1);
    return builder.zone("here").random(() -> random).policy(Policies.roundRobin()).build();
  }

  /** If an expired time limit counted for each of its calls, it would open every circuit. */
  @Test
  void oneLateRequestWithManyCallsCountsOnceForEachEndpoint() {
    Simulation simulation = Simulation.of(1);
    TimeLimiter limiter =
        TimeLimiter.builder(Duration.ofSeconds(1))
            .scheduler(simulation.executor())
            .ticker(simulation.ticker())
            .build();
    try (LoadBalancer balancer = builder.breaker(breaker -> breaker).build()) {
      limiter.callAsync(() ->
          CompletableFuture.allOf(
              Stream.generate(() -> balancer.callAsync(endpoint -> new CompletableFuture<String>()))
                  .limit(100)
                  .toArray(CompletableFuture<?>[]::new)));

      simulation.runFor(Duration.ofSeconds(2));

      assertThat(balancer.lease().endpoint()).isEqualTo(PRIMARY);
      assertThat(balancer.pick().totals().failed()).isEqualTo(1);
    }
  }
}
