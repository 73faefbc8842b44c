package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.resilience.Outcome;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every option has an effect with every policy. */
class PolicyOptionsTest {
  static Iterable<String> policies() {
    return Policies.names();
  }

  static Stream<String> policiesWithoutKeys() {
    return Policies.names().stream()
        .filter(name -> !name.matches(".*ring|ketama|maglev|rendezvous"));
  }

  @ParameterizedTest
  @MethodSource("policiesWithoutKeys")
  void sendsFewCallsToANewEndpoint(String policy) {
    EndpointFeed feed = new EndpointFeed(Picks.endpoints(1, 1, 1));
    Calls calls = new Calls(policy, builder -> builder.source(feed).slowStart(Duration.ofHours(9)));
    calls.oneByOne(100, Map.of());

    feed.publish(Picks.endpoints(1, 1, 1, 1));
    calls.forget().oneByOne(4_000, Map.of());

    assertThat(calls.share("d")).as("its full share is 0.25").isBetween(0.001, 0.06);
  }

  @ParameterizedTest
  @MethodSource("policies")
  void acceptsAllWeights(String policy) {
    int most = Endpoint.MAX_WEIGHT;
    Calls calls =
        new Calls(
            policy,
            builder -> builder.source(EndpointSource.fixed(Picks.endpoints(1, most, 0, 1_000))));

    calls.oneByOne(1_000, Map.of());

    assertThat(calls.share("b")).isPositive();
    assertThat(calls.share("c")).isZero();
  }

  /** The policies that use weights according to the guide. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "smooth-weighted-round-robin",
        "interleaved-weighted-round-robin",
        "random",
        "least-connections",
        "least-response-time",
        "two-choices",
        "peak-ewma",
        "prequal",
        "ring",
        "bounded-ring",
        "ketama",
        "maglev",
        "rendezvous"
      })
  void usesWeightsForSingleCalls(String policy) {
    Calls calls =
        new Calls(policy, builder -> builder.source(EndpointSource.fixed(Picks.endpoints(1, 3))));

    calls.oneByOne(8_000, Map.of());

    assertThat(calls.share("a")).isCloseTo(0.25, within(0.05));
  }

  /**
   * Two of five endpoints are accepted. Fails if the next one in the list replaces a rejected one:
   * then the first accepted one gets 80% of the calls.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "round-robin",
        "smooth-weighted-round-robin",
        "interleaved-weighted-round-robin",
        "random",
        "least-connections",
        "least-response-time",
        "two-choices",
        "peak-ewma",
        "prequal"
      })
  void sharesCallsEvenlyAmongAcceptedEndpoints(String policy) {
    Map<String, Integer> counts =
        counts(policy, 5, endpoint -> List.of("d", "e").contains(endpoint.id()));

    assertThat(counts).containsOnlyKeys("d", "e");
    assertThat(counts.get("d") / 4_000.0).isCloseTo(0.5, within(0.05));
  }

  /** A retry avoids the endpoint that has failed. Fails if its neighbour gets all of its calls. */
  @Test
  void sharesTheCallsOfARejectedEndpointAmongAllOthers() {
    Map<String, Integer> counts = counts("round-robin", 5, endpoint -> !endpoint.id().equals("b"));

    assertThat(counts).containsOnlyKeys("a", "c", "d", "e");
    assertThat(counts.values()).allSatisfy(count -> assertThat(count).isBetween(900, 1_100));
  }

  private static Map<String, Integer> counts(
      String policy, int endpoints, Predicate<Endpoint> accepted) {
    int[] weights = new int[endpoints];
    Arrays.fill(weights, 1);
    Calls calls =
        new Calls(
            policy, builder -> builder.source(EndpointSource.fixed(Picks.endpoints(weights))));
    Map<String, Integer> counts = new TreeMap<>();
    for (int i = 0; i < 4_000; i++) {
      try (Lease lease = calls.balancer.lease(accepted)) {
        counts.merge(lease.endpoint().id(), 1, Integer::sum);
        calls.time.advance(Duration.ofMillis(1));
        lease.close(Outcome.SUCCESS);
      }
    }
    return counts;
  }

  @Test
  void everyBuiltInPolicyHasAFactoryOfTheSameName() {
    assertThat(
            List.of(
                Policies.roundRobin(),
                Policies.smoothWeightedRoundRobin(),
                Policies.interleavedWeightedRoundRobin(),
                Policies.random(),
                Policies.leastConnections(),
                Policies.leastResponseTime(),
                Policies.twoChoices(),
                Policies.peakEwma(),
                Policies.ring(),
                Policies.boundedRing(),
                Policies.ketama(),
                Policies.maglev(),
                Policies.rendezvous(),
                Policies.prequal((endpoint, callback) -> {})))
        .extracting(PolicyFactory::name)
        .containsExactly(
            "round-robin",
            "smooth-weighted-round-robin",
            "interleaved-weighted-round-robin",
            "random",
            "least-connections",
            "least-response-time",
            "two-choices",
            "peak-ewma",
            "ring",
            "bounded-ring",
            "ketama",
            "maglev",
            "rendezvous",
            "prequal")
        .hasSameElementsAs(Policies.names());
  }
}
