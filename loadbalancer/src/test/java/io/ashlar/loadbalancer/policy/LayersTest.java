package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.PickExplanation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Policies that narrow the choice of another one: priorities, zones, subsets. */
class LayersTest {
  /** The shares that Envoy's documentation has for a level with so many healthy hosts. */
  @ParameterizedTest
  @CsvSource({"100, 1", "72, 1", "71, 0.99", "50, 0.70", "25, 0.35", "0, 0"})
  void excessLoadSpillsOverToTheNextPriority(int healthy, double share) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      endpoints.add(Endpoint.of("e" + i, "10.0.0.1", i).withPriority(i < 100 ? 0 : 1));
    }
    Calls calls = new Calls("random", builder -> builder.source(EndpointSource.fixed(endpoints)));
    IntStream.range(healthy, 100).forEach(i -> calls.balancer.drain("e" + i));

    int first = 0;
    for (int i = 0; i < 20_000; i++) {
      first += calls.balancer.pick().endpoint().priority() == 0 ? 1 : 0;
    }

    assertThat(first / 20_000.0).isCloseTo(share, within(0.01));
  }

  @Test
  void keepsAKeyOnItsPriority() {
    List<Endpoint> endpoints = Picks.endpoints(1, 1, 1, 1);
    endpoints.replaceAll(e -> e.withPriority(e.id().compareTo("c") < 0 ? 0 : 1));
    Calls calls = new Calls("random", builder -> builder.source(EndpointSource.fixed(endpoints)));
    calls.balancer.drain("a");

    for (long key = 0; key < 100; key++) {
      int priority = calls.balancer.pick(key * 0x9e3779b97f4a7c15L).endpoint().priority();
      for (int i = 0; i < 10; i++) {
        assertThat(calls.balancer.pick(key * 0x9e3779b97f4a7c15L).endpoint().priority())
            .isEqualTo(priority);
      }
    }
    assertThat(calls.balancer.explain(0).reason()).contains("priorities");
  }

  /** Red when the first priority is asked why one of the second was picked: 0 of its turns. */
  @Test
  void explainsAChoiceByThePolicyThatMadeIt() {
    List<Endpoint> endpoints = Picks.endpoints(1, 1, 1, 1);
    endpoints.replaceAll(e -> e.withPriority(e.id().compareTo("c") < 0 ? 0 : 1));
    LoadBalancer balancer = Picks.balancer("round-robin", new EndpointFeed(endpoints));
    balancer.drain("a");

    Set<Integer> priorities = new HashSet<>();
    for (long key = 0; key < 100; key++) {
      PickExplanation explanation = balancer.explain(key * 0x9e3779b97f4a7c15L);
      assertThat(explanation.reason()).startsWith("one of its 1 turns");
      priorities.add(explanation.endpoint().priority());
    }
    assertThat(priorities).containsExactlyInAnyOrder(0, 1);
  }

  @Test
  void staysInItsZoneUntilThatIsOverloaded() {
    List<Endpoint> endpoints = Picks.endpoints(1, 1, 1, 1);
    endpoints.replaceAll(e -> e.withZone(e.id().equals("a") ? "here" : "there"));
    Calls calls =
        new Calls(
            "zone-aware(least-connections)",
            builder -> builder.source(EndpointSource.fixed(endpoints)).zone("here"));

    assertThat(calls.oneByOne(100, Map.of()).share("a")).isEqualTo(1);
    assertThat(calls.balancer.explain(0).reason()).contains("own zone");

    List<Lease> open = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      open.add(calls.balancer.lease());
    }
    long home = open.stream().filter(lease -> lease.endpoint().id().equals("a")).count();
    assertThat(home).as("twice as many as each of the others").isBetween(14L, 18L);
  }

  @Test
  void leavesAnEmptyZone() {
    Calls calls =
        new Calls(
            "zone-aware",
            builder -> builder.source(EndpointSource.fixed(Picks.endpoints(1, 1))).zone("here"));

    assertThat(calls.oneByOne(100, Map.of()).share("a")).isBetween(0.3, 0.7);
  }

  /**
   * Three callers that want five of twelve endpoints each. Red when arcs are exactly five endpoints
   * long: then some are covered twice, and others once.
   */
  @Test
  void coversAllEndpointsEvenlyBySubsets() {
    Map<String, Integer> calls = new TreeMap<>();
    int[] weights = IntStream.generate(() -> 1).limit(12).toArray();
    for (int caller = 0; caller < 3; caller++) {
      int number = caller;
      Calls one =
          new Calls(
              "subset",
              builder ->
                  builder
                      .source(EndpointSource.fixed(Picks.endpoints(weights)))
                      .policy(Policies.subset(5, Policies.smoothWeightedRoundRobin()))
                      .caller(number, 3));
      String word = Picks.word(one.balancer, 4_800);
      assertThat(word.chars().distinct().count()).isLessThanOrEqualTo(9);
      word.chars().forEach(id -> calls.merge(Character.toString(id), 1, Integer::sum));
    }

    assertThat(calls).hasSize(12);
    assertThat(calls.values()).allMatch(count -> count > 1_150 && count < 1_250); // 1,200 each
  }

  @Test
  void usesAllWhenNoEndpointOfTheSubsetIsLeft() {
    int[] weights = IntStream.generate(() -> 1).limit(26).toArray();
    LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(Picks.endpoints(weights)))
            .policy(Policies.subset(2, Policies.roundRobin()))
            // Some arcs end with so small a part of an endpoint that 26 picks would miss it.
            .random(() -> new SplittableRandom(1))
            .build();
    String subset = Picks.word(balancer, 26);
    assertThat(subset.chars().distinct().count()).isBetween(2L, 3L);

    subset.chars().distinct().forEach(id -> balancer.drain(Character.toString(id)));

    assertThat(Picks.word(balancer, 26).chars().distinct().count()).isGreaterThan(3);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Policies.subset(0, Policies.random()))
        .withMessageContaining("size=0");
  }
}
