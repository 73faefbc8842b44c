package io.ashlar.loadbalancer.generated;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.HealthReason;
import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.policy.PolicyFactory;
import io.ashlar.resilience.Outcome;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/**
 * Random changes of membership, health, zones, priorities, drains and policy, under light and heavy
 * traffic in virtual time. After each change the test checks every call, waits for as long as the
 * README allows, and compares the serving endpoints with a model.
 */
@Tag("generated")
class BalancerModelTest {
  private static final int CHANGES = 12;
  private static final String HOME = "near";

  /** The longest wait of a circuit, and the interval in which health is evaluated. */
  private static final Duration RETURN = Duration.ofMillis(30_200);

  /**
   * The consecutive failures that open a circuit. Calls that were already running may add to them.
   */
  private static final int FAILURES_TO_EJECT = 8;

  private static final List<String> POLICIES = List.copyOf(Policies.names());
  private static final Set<String> DRAWN = ConcurrentHashMap.newKeySet();
  private static final AtomicInteger RUNS = new AtomicInteger();

  private final Map<String, Endpoint> listed = new TreeMap<>();
  private final Set<String> dead = new HashSet<>();
  private final Set<String> drained = new HashSet<>();

  /** Failed calls since the endpoint was last seen ejected, or last succeeded. */
  private final Map<String, Integer> failures = new HashMap<>();

  private final Deque<Lease> open = new ArrayDeque<>();
  private final EndpointFeed feed = new EndpointFeed(List.of());
  private SeededRandom random;
  private Simulation simulation;
  private LoadBalancer balancer;
  private String zone;
  private boolean hasProbes;
  private int concurrency;

  @Seeds(value = 300, longTier = 100)
  void followsTheModel(SeededRandom seeded) {
    random = seeded;
    simulation = Simulation.of(random.nextLong());
    zone = random.nextInt(3) == 0 ? "" : HOME;
    hasProbes = random.nextInt(3) == 0;
    LoadBalancerBuilder builder =
        LoadBalancer.builder()
            .source(feed)
            .zone(zone)
            .policy(policy())
            .slowStart(Duration.ofSeconds(random.nextInt(2) * 20L))
            .ticker(simulation.ticker())
            .scheduler(simulation.executor())
            .random(() -> random);
    if (hasProbes) {
      builder.checks(checks());
    }
    balancer = builder.build();
    for (int i = random.nextInt(2, 7); i > 0; i--) {
      list();
    }
    for (int i = 0; i < CHANGES; i++) {
      change();
      concurrency = random.nextBoolean() ? 0 : 8;
      DRAWN.add(concurrency == 0 ? "light traffic" : "heavy traffic");
      for (int call = 0; call < 40; call++) {
        simulation.runFor(Duration.ofMillis(concurrency == 0 ? 1_500 : 1));
        call();
      }
      closeAllBut(0);
      if (random.nextBoolean()) {
        checkRecovery();
      }
    }
    balancer.close();
    RUNS.incrementAndGet();
  }

  @AfterAll
  static void drewEverySituation() {
    if (RUNS.get() >= 50) {
      assertThat(DRAWN)
          .contains(
              "light traffic",
              "heavy traffic",
              "ejection",
              "panic",
              "nothing to call",
              "left its zone",
              "standby",
              "last resort",
              "new breakers",
              "moved while drained",
              "returned after a drain",
              "recovery");
    }
  }

  private ActiveChecks checks() {
    return ActiveChecks.by((endpoint, timeout) -> completedFuture(!dead.contains(endpoint.id())));
  }

  /** The same id gets another address, and keeps its drain. */
  private void move(String id) {
    Endpoint before = listed.get(id);
    if (before != null) {
      DRAWN.add(drained.contains(id) ? "moved while drained" : "");
      failures.remove(id);
      listed.put(
          id,
          Endpoint.of(id, id, before.port() + 1)
              .withWeight(before.weight())
              .withZone(before.zone())
              .withPriority(before.priority()));
      feed.publish(List.copyOf(listed.values()));
    }
  }

  private PolicyFactory policy() {
    return Policies.named(POLICIES.get(random.nextInt(POLICIES.size())));
  }

  private String anyId() {
    return "host" + random.nextInt(8) + ":80";
  }

  private void list() {
    String id = anyId();
    listed.put(
        id,
        Endpoint.of(id, id, 80)
            .withWeight(random.nextInt(8) == 0 ? 0 : random.nextInt(1, 4))
            .withZone(random.nextBoolean() ? HOME : "far")
            .withPriority(random.nextInt(4) / 3));
    feed.publish(List.copyOf(listed.values()));
  }

  private enum Change {
    LIST,
    REDEPLOY,
    @Weight(2)
    TOGGLE_DRAIN,
    SET_POLICY,
    KILL,
    KILL_HOME_ZONE,
    REVIVE,
    REVIVE_ALL,
    MOVE,
    REPLACE_BREAKERS,
    TOGGLE_PROBES
  }

  private void change() {
    String id = anyId();
    switch (Choices.sample(random, Change.class)) {
      case MOVE -> move(id);
      case REPLACE_BREAKERS -> {
        DRAWN.add("new breakers");
        balancer.setBreaker(options -> options);
        failures.clear();
      }
      case TOGGLE_PROBES -> {
        hasProbes = !hasProbes;
        balancer.setChecks(hasProbes ? checks() : null);
      }
      case LIST -> list();
      case REDEPLOY -> {
        // A rolling deployment: the drain ends when the endpoint has left and its calls have ended.
        Endpoint gone = listed.remove(id);
        failures.remove(id);
        feed.publish(List.copyOf(listed.values()));
        if (drained.remove(id)) {
          DRAWN.add("returned after a drain");
          listed.put(id, gone);
          feed.publish(List.copyOf(listed.values()));
        }
      }
      case TOGGLE_DRAIN -> {
        if (listed.containsKey(id) && drained.add(id)) {
          balancer.drain(id);
        } else if (drained.remove(id)) {
          balancer.undrain(id);
        }
      }
      case SET_POLICY -> balancer.setPolicy(policy());
      case KILL -> dead.add(id);
      case KILL_HOME_ZONE ->
          listed.values().stream()
              .filter(each -> each.zone().equals(HOME))
              .forEach(each -> dead.add(each.id()));
      case REVIVE -> dead.remove(id);
      case REVIVE_ALL -> dead.clear();
    }
  }

  private boolean mayServe(String id) {
    return listed.containsKey(id) && !drained.contains(id) && listed.get(id).weight() > 0;
  }

  private int rank(Endpoint endpoint) {
    return 2 * endpoint.priority() + (zone.isEmpty() || endpoint.zone().equals(zone) ? 0 : 1);
  }

  /** Returns the endpoints that should serve if the given ones are healthy. */
  private Set<String> serving(Set<String> healthy) {
    for (int rank = 0; rank < 4; rank++) {
      int last = rank;
      List<String> included =
          listed.values().stream().filter(each -> rank(each) <= last).map(Endpoint::id).toList();
      Set<String> serving =
          included.stream()
              .filter(id -> mayServe(id) && healthy.contains(id))
              .collect(Collectors.toSet());
      if (!serving.isEmpty() && (2 * serving.size() >= included.size() || rank == 3)) {
        return serving;
      }
    }
    return listed.keySet().stream().filter(this::mayServe).collect(Collectors.toSet());
  }

  private Set<String> ids(Predicate<Member> condition) {
    return balancer.snapshot().members().stream()
        .filter(condition)
        .map(member -> member.endpoint().id())
        .collect(Collectors.toSet());
  }

  private Set<String> available() {
    ClusterSnapshot snapshot = balancer.snapshot();
    return IntStream.range(0, snapshot.availableCount())
        .mapToObj(place -> snapshot.member(snapshot.available(place)).endpoint().id())
        .collect(Collectors.toSet());
  }

  private enum LeaseKind {
    BY_KEY,
    BY_ID,
    FILTERED,
    PLAIN
  }

  private void call() {
    if (listed.keySet().stream().noneMatch(this::mayServe)) {
      DRAWN.add("nothing to call");
      assertThatThrownBy(balancer::lease).isInstanceOf(NoEndpointException.class);
      return;
    }
    Lease lease =
        switch (Choices.sample(random, LeaseKind.class)) {
          case BY_KEY -> balancer.lease("user " + random.nextInt(1_000));
          case BY_ID -> balancer.leaseEndpoint(anyId()).orElseGet(balancer::lease);
          case FILTERED -> balancer.lease(endpoint -> true);
          case PLAIN -> balancer.lease();
        };
    open.add(lease);
    String id = lease.endpoint().id();
    Set<String> healthy =
        ids(member -> member.health() == HealthState.HEALTHY && mayServe(member.endpoint().id()));

    assertThat(mayServe(id)).as("%s is listed, has a weight and is not drained", id).isTrue();
    assertThat(available()).isEqualTo(serving(healthy));
    assertThat(healthy.isEmpty() || healthy.contains(id))
        .as("%s is healthy, or none is", id)
        .isTrue();
    assertThat(lease.member().inFlight())
        .isEqualTo(open.stream().filter(each -> each.member().equals(lease.member())).count());
    if (!available().contains(id)) {
      assertThat(available())
          .as("only a half-open circuit passes a call on to a standby")
          .allMatch(failures::containsKey);
    }
    DRAWN.add(healthy.isEmpty() ? "panic" : "");
    DRAWN.add(
        zone.equals(HOME)
                && !lease.endpoint().zone().equals(HOME)
                && listed.values().stream()
                    .anyMatch(each -> each.zone().equals(HOME) && dead.contains(each.id()))
            ? "left its zone"
            : "");
    assertThat(lease.endpoint()).isEqualTo(listed.get(id));
    assertThat(balancer.snapshot().isPanic()).isEqualTo(healthy.isEmpty());
    assertThat(ids(member -> member.health() == HealthState.DRAINING)).isEqualTo(drained);
    assertThat(available())
        .contains(
            balancer.pick().endpoint().id(), balancer.pick(random.nextLong()).endpoint().id());
    checkRetry(healthy);
    checkLastResort(healthy);
    closeAllBut(concurrency);
  }

  /** A retry reaches any healthy endpoint, in whichever tier. */
  private void checkRetry(Set<String> healthy) {
    String wanted = anyId();
    if (healthy.contains(wanted)) {
      DRAWN.add(available().contains(wanted) ? "" : "standby");
      assertThat(balancer.pick(endpoint -> endpoint.id().equals(wanted)).endpoint().id())
          .isEqualTo(wanted);
      Lease retry = balancer.lease(endpoint -> endpoint.id().equals(wanted));
      assertThat(retry.endpoint().id()).isEqualTo(wanted);
      retry.close(Outcome.NONE);
    } else if (!mayServe(wanted) || (!healthy.isEmpty() && !onlyEjected().contains(wanted))) {
      assertThat(balancer.leaseEndpoint(wanted)).isEmpty();
      assertThatThrownBy(() -> balancer.pick(endpoint -> endpoint.id().equals(wanted)))
          .isInstanceOf(NoEndpointException.class);
      assertThatThrownBy(() -> balancer.lease(endpoint -> endpoint.id().equals(wanted)))
          .isInstanceOf(NoEndpointException.class);
    }
  }

  private Set<String> onlyEjected() {
    return ids(member ->
        member.has(HealthReason.EJECTED)
            && !member.has(HealthReason.PROBE_FAILED)
            && mayServe(member.endpoint().id()));
  }

  /** A retry that has tried all healthy endpoints goes to the best tier of the ejected ones. */
  private void checkLastResort(Set<String> healthy) {
    Set<String> ejected = onlyEjected();
    if (healthy.isEmpty() || ejected.isEmpty()) {
      return;
    }
    DRAWN.add("last resort");
    int bestRank = ejected.stream().mapToInt(id -> rank(listed.get(id))).min().orElseThrow();
    Predicate<Endpoint> isUntried = endpoint -> !healthy.contains(endpoint.id());
    Lease retry = balancer.lease(isUntried);
    retry.close(Outcome.NONE);

    assertThat(List.of(retry.endpoint(), balancer.pick(isUntried).endpoint()))
        .allMatch(endpoint -> ejected.contains(endpoint.id()) && rank(endpoint) == bestRank);
  }

  private void closeAllBut(int running) {
    while (open.size() > running) {
      Lease lease = open.remove();
      String id = lease.endpoint().id();
      boolean fails = dead.contains(id);
      Outcome failure = random.nextBoolean() ? Outcome.FAILURE : Outcome.TIMEOUT;
      Outcome outcome = fails ? failure : Outcome.SUCCESS;
      assertThat(random.nextBoolean() ? lease.close(outcome) : lease.close(outcome, 1_000_000))
          .isTrue();
      assertThat(random.nextBoolean() ? lease.close(outcome) : lease.close(outcome, 0)).isFalse();
      if (lease.member().has(HealthReason.EJECTED)) {
        DRAWN.add("ejection");
        assertThat(fails || failures.containsKey(id))
            .as("%s is ejected only after failures", id)
            .isTrue();
        failures.put(id, 0);
      } else if (fails) {
        assertThat(failures.merge(id, 1, Integer::sum))
            .as("failures of %s without an ejection", id)
            .isLessThan(FAILURES_TO_EJECT + 8);
      } else {
        failures.replace(id, 0);
      }
    }
  }

  /**
   * After the longest wait, every live endpoint is healthy again. Probes have found the dead ones.
   */
  private void checkRecovery() {
    simulation.runFor(RETURN);
    if (listed.keySet().stream().anyMatch(this::mayServe)) {
      balancer.lease().close(Outcome.NONE);
      DRAWN.add("recovery");
      Set<String> healthy = new HashSet<>(listed.keySet());
      healthy.removeIf(id -> hasProbes && dead.contains(id));
      assertThat(available()).isEqualTo(serving(healthy));
    }
  }
}
