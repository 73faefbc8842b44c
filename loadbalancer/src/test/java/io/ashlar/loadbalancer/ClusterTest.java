package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.policy.BalancingPolicy;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Panic, slow start and circuit breakers, in virtual time. */
class ClusterTest {
  private final VirtualTime time = new VirtualTime();

  @Test
  void keepsServingWhenAPolicyFails() {
    AtomicBoolean fails = new AtomicBoolean();
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(endpoints(2)))
            .ticker(time)
            .policy(context -> {
              BalancingPolicy turns = Policies.roundRobin().create(context);
              return snapshot -> {
                if (fails.get()) {
                  throw new IllegalStateException("out of order");
                }
                return turns.picker(snapshot);
              };
            })
            .build();
    Member a = balancer.snapshot().member(0);
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      leases.add(balancer.lease(0, endpoint -> endpoint.id().equals("a")));
    }

    fails.set(true);
    leases.forEach(lease -> lease.close(Outcome.FAILURE)); // the fifth has it ejected
    assertThat(a.inFlight()).isZero();
    assertThat(balancer.snapshot().availableCount()).isEqualTo(2);

    fails.set(false);
    time.advance(Duration.ofMillis(200));
    balancer.lease().close(Outcome.SUCCESS);
    assertThat(balancer.snapshot().availableCount()).as("told again").isEqualTo(1);
  }

  @Test
  void keepsItsPolicyWhenTheNextOneFails() {
    LoadBalancer balancer = balancer(new EndpointFeed(endpoints(2)), Duration.ZERO);

    assertThatIllegalStateException()
        .isThrownBy(() ->
            balancer.setPolicy(context ->
                snapshot -> {
                  throw new IllegalStateException("out of order");
                }));
    balancer.drain("a");

    assertThat(balancer.policy()).isEqualTo("round-robin");
    assertThat(balancer.pick().endpoint().id()).isEqualTo("b");
  }

  @Test
  void slowStartsAnEndpointThatJoinsLater() {
    EndpointFeed feed = new EndpointFeed(endpoints(1));
    LoadBalancer balancer = balancer(feed, Duration.ofSeconds(10));
    assertThat(balancer.snapshot().weight(0)).as("there is no other endpoint").isEqualTo(16);

    feed.publish(endpoints(2));
    assertThat(balancer.snapshot().weight(1)).isEqualTo(1);

    time.advance(Duration.ofSeconds(5));
    balancer.lease().close(Outcome.SUCCESS);
    assertThat(balancer.snapshot().weight(1)).isEqualTo(8);

    time.advance(Duration.ofSeconds(5));
    balancer.lease().close(Outcome.SUCCESS);
    assertThat(balancer.snapshot().weight(1)).isEqualTo(16);
  }

  /** All instances are replaced at the same time. Fails if a share may become 0. */
  @Test
  void skipsSlowStartWhenAllEndpointsAreNew() {
    EndpointFeed feed = new EndpointFeed(endpoints(1));
    LoadBalancer balancer = balancer(feed, Duration.ofSeconds(10));

    feed.publish(List.of(Endpoint.of("y", "y", 1), Endpoint.of("z", "z", 1)));

    assertThat(balancer.snapshot().weight(0)).isPositive();
    assertThat(balancer.snapshot().weight(0)).isEqualTo(balancer.snapshot().weight(1));
    assertThat(balancer.pick().endpoint().id()).isIn("y", "z");
  }

  @Test
  void sendsCallsElsewhereWhileACircuitIsOpen() {
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(endpoints(2)))
            .policy(Policies.roundRobin())
            .withoutBreaker()
            .ticker(time)
            .breaker(b -> b.countWindow(10).minimumCalls(10).waitJitter(0).probes(1))
            .build();
    Member a = balancer.snapshot().member(0);
    for (int i = 0; i < 10; i++) {
      balancer.lease(0, endpoint -> endpoint.id().equals("a")).close(Outcome.FAILURE);
    }
    assertThat(a.breaker().state()).isEqualTo(CircuitState.OPEN);

    for (int i = 0; i < 10; i++) { // also before anybody has looked after the members
      Lease lease = balancer.lease();
      assertThat(lease.endpoint().id()).isEqualTo("b");
      lease.close(Outcome.SUCCESS);
    }
    assertThat(a.inFlight()).isZero();

    time.advance(Duration.ofMillis(500));
    balancer.lease().close(Outcome.SUCCESS);
    assertThat(a.has(HealthReason.EJECTED)).isTrue();

    time.advance(Duration.ofHours(1));
    balancer.lease().close(Outcome.NONE);
    List<Lease> probes = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      probes.add(balancer.lease());
    }
    assertThat(a.inFlight()).as("one probe").isEqualTo(1);
    probes.forEach(lease -> lease.close(Outcome.SUCCESS));
    assertThat(a.breaker().state()).isEqualTo(CircuitState.CLOSED);
    assertThat(a.breaker().stats().stale()).isZero();
  }

  /**
   * The network is down, and every call fails. Each view takes time proportional to the number of
   * endpoints, so it is counted. Fails if each ejection publishes its own view: then there are
   * 3,000.
   */
  @Test
  void publishesFewSnapshotsWhenALargeClusterFails() {
    AtomicInteger views = new AtomicInteger();
    List<Endpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      endpoints.add(Endpoint.of("e" + i, "10.0.0.1", i));
    }
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(endpoints))
            .ticker(time)
            .policy(context -> {
              BalancingPolicy turns = Policies.roundRobin().create(context);
              return snapshot -> {
                views.incrementAndGet();
                return turns.picker(snapshot);
              };
            })
            .build();

    BrokenLog.during( // which also saves 3,000 lines
        LoadBalancer.class,
        () -> {
          for (int i = 0; i < 5 * 3_000; i++) {
            balancer.lease().close(Outcome.FAILURE);
          }
        });
    assertThat(views.get()).isLessThan(110);

    time.advance(Duration.ofMillis(200));
    balancer.lease().close(Outcome.FAILURE);
    assertThat(balancer.ejections()).isGreaterThan(2_000);
  }

  @Test
  void explainsAChoice() {
    LoadBalancer balancer = balancer(new EndpointFeed(endpoints(3)), Duration.ZERO);
    balancer.drain("c");
    balancer.lease().close(Outcome.SUCCESS, 12_000_000);

    PickExplanation explanation = balancer.explain(0);

    assertThat(explanation.reason()).isEqualTo("one of its 1 turns in a cycle of 2");
    assertThat(explanation.candidates()).hasSize(3);
    assertThat(explanation.candidates().get(2).reasons()).containsExactly(HealthReason.DRAINED);
    assertThat(explanation.candidates().get(0).latencyNanos()).isCloseTo(12e6, within(10.0));
    assertThat(explanation.toString())
        .startsWith(explanation.endpoint().id() + " by round-robin: one of its 1 turns")
        .contains("DRAINING")
        .contains("[DRAINED]")
        .contains("12.00 ms");
  }

  /** Fails if each member has steps of its own: then callers compute many more snapshots. */
  @Test
  void membersOfARolloutShareTheStepsOfTheirSlowStart() {
    EndpointFeed feed = new EndpointFeed(endpoints(2));
    LoadBalancer balancer = balancer(feed, Duration.ofSeconds(30));
    for (int count = 3; count <= 22; count++) {
      feed.publish(endpoints(count));
      time.advance(Duration.ofMillis(700));
    }

    int snapshots = 0;
    for (int call = 0; call < 400; call++) {
      ClusterSnapshot before = balancer.snapshot();
      time.advance(Duration.ofMillis(100));
      balancer.lease().close(Outcome.SUCCESS, 1_000);
      snapshots += balancer.snapshot() == before ? 0 : 1;
    }

    assertThat(snapshots).isBetween(14, 17);
    assertThat(balancer.snapshot().weight(21)).isEqualTo(balancer.snapshot().weight(0));
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LoadBalancer.builder().slowStart(Duration.ofSeconds(-1)))
        .withMessageContaining("slowStart=PT-1S");
  }

  private LoadBalancer balancer(EndpointFeed feed, Duration slowStart) {
    return LoadBalancer.builder()
        .source(feed)
        .policy(Policies.roundRobin())
        .random(() -> () -> 0)
        .slowStart(slowStart)
        .ticker(time)
        .build();
  }

  private static List<Endpoint> endpoints(int number) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      endpoints.add(Endpoint.of(Character.toString('a' + i), "10.0.0." + i, 80));
    }
    return endpoints;
  }
}
