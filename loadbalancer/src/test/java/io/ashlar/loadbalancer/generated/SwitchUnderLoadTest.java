package io.ashlar.loadbalancer.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Policies and endpoints change while calls go on. Fails if a new snapshot makes new members: then
 * calls in flight are forgotten.
 */
@Tag("generated")
class SwitchUnderLoadTest {
  private static final int CALLERS = 3;
  private static final int CALLS = 100_000;

  private final List<Endpoint> few = endpoints(4);
  private final List<Endpoint> many = endpoints(9);
  private final EndpointFeed feed = new EndpointFeed(many);
  private final LoadBalancer balancer =
      LoadBalancer.builder().source(feed).withoutBreaker().build();
  private final AtomicBoolean over = new AtomicBoolean();

  @Test
  void losesNoCountAndPicksNoWrongEndpoint() throws Exception {
    balancer.drain("e0");
    Member alwaysThere = balancer.snapshot().member(1);
    List<Member> everybody = balancer.snapshot().members();

    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      Future<Integer> switches = threads.submit(this::changeEverything);
      List<Future<Integer>> callers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        callers.add(threads.submit(caller(SeedRange.selectOne(0) + i)));
      }
      int wrong = 0;
      for (Future<Integer> caller : callers) {
        wrong += caller.get(100, TimeUnit.SECONDS);
      }
      over.set(true);

      assertThat(wrong).isZero();
      assertThat(switches.get(100, TimeUnit.SECONDS)).isPositive();
    } finally {
      over.set(true);
      threads.shutdown();
    }
    assertThat(everybody).allSatisfy(member -> assertThat(member.inFlight()).isZero());
    assertThat(balancer.snapshot().members())
        .contains(alwaysThere)
        .allSatisfy(member -> assertThat(member.inFlight()).isZero());
  }

  /** The filter runs after the lease has read the members, and before it begins its call. */
  @Seeds(50)
  void drainDuringALeaseSendsTheCallElsewhere(SeededRandom random) {
    List<String> names = List.copyOf(Policies.names());
    LoadBalancer rolling =
        LoadBalancer.builder()
            .source(new EndpointFeed(endpoints(2)))
            .policy(Policies.named(names.get(random.nextInt(names.size()))))
            .build();
    rolling.drain("e1");

    Lease lease =
        rolling.lease(endpoint -> {
          rolling.undrain("e1");
          rolling.drain("e0");
          return true;
        });

    assertThat(lease.endpoint().id()).isEqualTo("e1");
    assertThat(rolling.snapshot().members()).map(Member::inFlight).containsExactly(0, 1);
  }

  /** Once a drained endpoint was seen without calls, no call may reach it. */
  @Test
  void rollingDrainsNeitherLeakNorFailCalls() throws Exception {
    LoadBalancer rolling = LoadBalancer.builder().source(new EndpointFeed(endpoints(2))).build();
    AtomicReference<Member> stopped = new AtomicReference<>();
    Callable<Integer> caller =
        () -> {
          int wrong = 0;
          while (!over.get()) {
            Lease lease = rolling.lease();
            wrong += lease.member().equals(stopped.get()) ? 1 : 0;
            lease.close(Outcome.SUCCESS);
          }
          return wrong;
        };
    ExecutorService threads = Executors.newCachedThreadPool();
    Future<Integer> calls = threads.submit(caller);
    try {
      for (int i = 0; i < 20_000; i++) {
        Member member = rolling.snapshot().member(i % 2);
        rolling.drain(member.endpoint().id());
        stopped.set(member.inFlight() == 0 ? member : null);
        for (int spin = 0; spin < 200; spin++) {
          Thread.onSpinWait();
        }
        stopped.set(null);
        rolling.undrain(member.endpoint().id());
      }
    } finally {
      over.set(true);
      threads.shutdown();
    }

    assertThat(calls.get(100, TimeUnit.SECONDS)).isZero();
    assertThat(rolling.snapshot().members()).allMatch(member -> member.inFlight() == 0);
  }

  /** Returns how often it was sent to an endpoint that drains, or that was never listed. */
  private Callable<Integer> caller(long seed) {
    return () -> {
      SplittableRandom random = new SplittableRandom(seed);
      List<Lease> open = new ArrayList<>();
      int wrong = 0;
      for (int i = 0; i < CALLS; i++) {
        Lease lease = random.nextBoolean() ? balancer.lease() : balancer.lease(random.nextLong());
        wrong += lease.endpoint().id().equals("e0") || !many.contains(lease.endpoint()) ? 1 : 0;
        open.add(lease);
        if (open.size() > 5) {
          Outcome outcome = Outcome.values()[random.nextInt(4)];
          open.remove(random.nextInt(open.size())).close(outcome);
        }
      }
      open.forEach(Lease::close);
      return wrong;
    };
  }

  private int changeEverything() {
    List<String> names = List.copyOf(Policies.names());
    int changes = 0;
    while (!over.get()) {
      balancer.setPolicy(Policies.named(names.get(changes % names.size())));
      feed.publish(changes % 2 == 0 ? few : many);
      changes++;
    }
    feed.publish(many);
    return changes;
  }

  private static List<Endpoint> endpoints(int number) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      endpoints.add(Endpoint.of("e" + i, "10.0.0." + i, 80));
    }
    return endpoints;
  }
}
