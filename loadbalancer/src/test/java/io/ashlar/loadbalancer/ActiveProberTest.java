package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.policy.BalancingPolicy;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Probes in virtual time. */
class ActiveProberTest {
  private final Simulation simulation = Simulation.of(1);
  private final RandomGenerator random = simulation.random("balancer");
  private final EndpointFeed feed =
      new EndpointFeed(List.of(Endpoint.of("a", "a", 1), Endpoint.of("b", "b", 1)));

  /** What a says: a response, or nothing at all. */
  private CompletionStage<Boolean> result = CompletableFuture.completedFuture(true);

  private final List<Duration> probesOfA = new ArrayList<>();
  private int open;
  private int mostOpen;

  private final LoadBalancer balancer =
      LoadBalancer.builder()
          .source(feed)
          .policy(Policies.roundRobin())
          .withoutBreaker()
          .checks(ActiveChecks.by((endpoint, timeout) -> probe(endpoint)))
          .scheduler(simulation.executor())
          .ticker(simulation.ticker())
          .random(() -> random)
          .build();
  private final Member a = balancer.snapshot().member(0);

  private CompletionStage<Boolean> probe(Endpoint endpoint) {
    if (!endpoint.id().equals("a")) {
      return CompletableFuture.completedFuture(true);
    }
    probesOfA.add(simulation.elapsed());
    mostOpen = Math.max(mostOpen, ++open);
    return result.whenComplete((well, failure) -> open--);
  }

  /** Fails without the jitter: balancers that began together would go on together. */
  @Test
  void jittersEachIntervalByTenPercent() {
    simulation.runFor(Duration.ofMinutes(1));

    List<Duration> intervals = new ArrayList<>();
    for (int i = 1; i < probesOfA.size(); i++) {
      intervals.add(probesOfA.get(i).minus(probesOfA.get(i - 1)));
    }
    assertThat(intervals)
        .hasSizeGreaterThan(9)
        .doesNotHaveDuplicates()
        .allSatisfy(interval ->
            assertThat(interval).isBetween(Duration.ofMillis(4_500), Duration.ofSeconds(5)));
  }

  @Test
  void becomesUnhealthyAfterThreeFailuresAndHealthyAfterTwoSuccesses() {
    simulation.runFor(Duration.ofSeconds(20));
    assertThat(a.health()).isEqualTo(HealthState.HEALTHY);
    assertThat(probesOfA).hasSizeBetween(4, 6);

    result = CompletableFuture.completedFuture(false);
    probesOfA.clear();
    runUntil(HealthState.UNHEALTHY);
    assertThat(probesOfA).as("and soon after each other").hasSize(3);
    assertThat(probesOfA.get(2).minus(probesOfA.get(0))).isLessThan(Duration.ofSeconds(3));
    assertThat(balancer.pick().endpoint().id()).isEqualTo("b");

    result = CompletableFuture.completedFuture(true);
    probesOfA.clear();
    runUntil(HealthState.HEALTHY);
    assertThat(probesOfA).hasSize(2);
  }

  @Test
  void firstProbeResultAppliesImmediately() {
    result = CompletableFuture.failedFuture(new IllegalStateException("refused"));

    simulation.runFor(Duration.ofSeconds(1));

    assertThat(a.health()).isEqualTo(HealthState.UNHEALTHY);
  }

  /** Each view visits all members, so one view for each failed probe is quadratic work. */
  @ParameterizedTest
  @CsvSource({"3000, 1000", "3000, 1", "101, 1"})
  void largeClusterPublishesFailedProbesTogetherAndWithoutCalls(int servers, int failing) {
    AtomicInteger views = new AtomicInteger();
    LoadBalancer large =
        LoadBalancer.builder()
            .source(
                EndpointSource.fixed(
                    IntStream.range(0, servers)
                        .mapToObj(port -> Endpoint.of("e" + port, "127.0.0.1", port))
                        .toList()))
            .policy(context -> {
              BalancingPolicy policy = Policies.roundRobin().create(context);
              return snapshot -> {
                views.incrementAndGet();
                return policy.picker(snapshot);
              };
            })
            .checks(
                ActiveChecks.by((endpoint, timeout) ->
                        CompletableFuture.completedFuture(endpoint.port() >= failing))
                    .every(Duration.ofHours(1), Duration.ofMillis(10)))
            .scheduler(simulation.executor())
            .ticker(simulation.ticker())
            .random(() -> random)
            .build();

    BrokenLog.during(LoadBalancer.class, () -> simulation.runFor(Duration.ofMillis(111)));

    assertThat(large.snapshot().availableCount()).isEqualTo(servers - failing);
    assertThat(views.get()).isLessThan(40);
  }

  @Test
  void neverHasTwoProbesOfOneEndpointInProgress() {
    result = new CompletableFuture<>(); // never responds

    simulation.runFor(Duration.ofSeconds(10));

    assertThat(a.health()).isEqualTo(HealthState.UNHEALTHY);
    for (int i = 1; i < probesOfA.size(); i++) {
      assertThat(probesOfA.get(i).minus(probesOfA.get(i - 1)))
          .isGreaterThanOrEqualTo(Duration.ofSeconds(1)); // the time-out
    }
  }

  @Test
  void successfulProbeDoesNotEndADrain() {
    balancer.drain("a");
    result = CompletableFuture.completedFuture(false);
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(a.has(HealthReason.PROBE_FAILED)).isTrue();

    result = CompletableFuture.completedFuture(true);
    simulation.runFor(Duration.ofMinutes(1));

    assertThat(a.has(HealthReason.PROBE_FAILED)).isFalse();
    assertThat(a.health()).isEqualTo(HealthState.DRAINING);
  }

  @Test
  void probingStopsWhenTheEndpointLeavesOrTheBalancerCloses() {
    simulation.runFor(Duration.ofSeconds(1));
    feed.publish(List.of(Endpoint.of("b", "b", 1)));
    probesOfA.clear();
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(probesOfA).isEmpty();

    feed.publish(List.of(Endpoint.of("a", "a", 1)));
    balancer.close();
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(probesOfA).isEmpty();
  }

  /** The member is remembered because of its running call, and no probe is left to clear it. */
  @Test
  void endpointThatReturnsAfterTheChecksWereRemovedIsHealthy() {
    Lease running = balancer.lease(endpoint -> endpoint.id().equals("a"));
    result = CompletableFuture.completedFuture(false);
    runUntil(HealthState.UNHEALTHY);
    feed.publish(List.of());
    balancer.setChecks(null);

    feed.publish(List.of(running.endpoint()));

    assertThat(balancer.pick().health()).isEqualTo(HealthState.HEALTHY);
  }

  /** The failure's message removes the checks just when another thread could do so. */
  @Test
  void probeFailureThatRacesWithTheRemovalOfTheChecksIsIgnored() {
    balancer.setChecks(
        ActiveChecks.by((endpoint, timeout) ->
            CompletableFuture.failedFuture(
                new IllegalStateException() {
                  private static final long serialVersionUID = 1;
                  private boolean hasRemovedChecks;

                  @Override
                  public String getMessage() {
                    if (!hasRemovedChecks) {
                      hasRemovedChecks = true;
                      balancer.setChecks(null);
                    }
                    return "refused";
                  }
                })));

    simulation.runFor(Duration.ofMinutes(1));

    assertThat(balancer.snapshot().availableCount()).isEqualTo(2);
  }

  private void runUntil(HealthState state) {
    assertThat(simulation.runUntil(() -> a.health() == state, Duration.ofMinutes(1))).isTrue();
  }
}
