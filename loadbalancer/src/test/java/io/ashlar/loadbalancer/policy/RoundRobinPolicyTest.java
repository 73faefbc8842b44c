package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.testkit.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RoundRobinPolicyTest {
  @ParameterizedTest
  @CsvSource({
    "smooth-weighted-round-robin, 5, 1, 1, aabacaa",
    "smooth-weighted-round-robin, 4, 2, 1, abacaba",
    "smooth-weighted-round-robin, 5, 3, 2, abcaabacba",
    "interleaved-weighted-round-robin, 4, 3, 2, aababcabc",
    "round-robin, 4, 3, 2, abc",
  })
  void takesTurnsInTheKnownOrder(String policy, int a, int b, int c, String cycle) {
    LoadBalancer balancer = Picks.balancer(policy, a, b, c);

    // Beyond the first 1024 turns, where the counter is set back.
    assertThat(Picks.word(balancer, 200 * cycle.length())).isEqualTo(cycle.repeat(200));
  }

  @Test
  void givesTheSequenceOfNginxForRandomVectorsOfWeights() {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(7);
    for (int vector = 0; vector < Tier.select(1_000, 10_000, 10_000); vector++) {
      int[] weights = random.ints(1 + random.nextInt(12), 1, 101).toArray();
      LoadBalancer balancer = Picks.balancer("smooth-weighted-round-robin", weights);
      NginxUpstream nginx = new NginxUpstream(weights);

      StringBuilder expected = new StringBuilder();
      for (int pick = 0; pick < 200; pick++) {
        expected.append(nginx.pick());
      }

      assertThat(Picks.word(balancer, 200))
          .as("weights %s", weights)
          .isEqualTo(expected.toString());
    }
  }

  @Test
  void givesEachTurnOnceHoweverManyThreadsPick() throws InterruptedException {
    LoadBalancer balancer = Picks.balancer("smooth-weighted-round-robin", 5, 3, 2);
    ConcurrentMap<String, AtomicInteger> picked = new ConcurrentHashMap<>();

    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      Thread thread =
          new Thread(() -> {
            for (int pick = 0; pick < 250_000; pick++) {
              String id = balancer.pick().endpoint().id();
              picked.computeIfAbsent(id, any -> new AtomicInteger()).incrementAndGet();
            }
          });
      threads.add(thread);
      thread.start();
    }
    for (Thread thread : threads) {
      thread.join();
    }

    assertThat(picked.get("a")).hasValue(500_000);
    assertThat(picked.get("b")).hasValue(300_000);
    assertThat(picked.get("c")).hasValue(200_000);
  }

  /**
   * A weight that changes before each pick, by nothing that matters. Fails if a cycle begins again
   * with each snapshot: then a gets everything.
   */
  @Test
  void keepsItsPlaceInTheCycleWhenAWeightChanges() {
    EndpointFeed feed = new EndpointFeed(Picks.endpoints(500, 300, 200));
    LoadBalancer balancer = Picks.balancer("smooth-weighted-round-robin", feed);

    StringBuilder word = new StringBuilder();
    for (int pick = 0; pick < 1_000; pick++) {
      word.append(Picks.word(balancer, 1));
      feed.publish(Picks.endpoints(500, 300, 200 + pick % 2));
    }

    assertThat(word.chars().filter(id -> id == 'a').count()).isBetween(490L, 510L);
    assertThat(word.chars().filter(id -> id == 'b').count()).isBetween(290L, 310L);
  }

  @Test
  void continuesTheCycleWhenAMemberLeaves() {
    EndpointFeed feed = new EndpointFeed(Picks.endpoints(1, 1, 1, 1));
    LoadBalancer balancer = Picks.balancer("round-robin", feed);
    Picks.word(balancer, 2);

    feed.publish(Picks.endpoints(1, 1, 1));

    assertThat(Picks.word(balancer, 4)).isEqualTo("cabc");
  }

  @Test
  void balancersStartAtDifferentMembers() {
    StringBuilder first = new StringBuilder();
    for (int client = 0; client < 64; client++) {
      LoadBalancer balancer =
          LoadBalancer.builder()
              .source(new EndpointFeed(Picks.endpoints(1, 1, 1, 1)))
              .policy(Policies.roundRobin())
              .build();
      first.append(Picks.word(balancer, 1));
    }

    assertThat(first.toString()).contains("a", "b", "c", "d"); // all but once in 10^7 runs
  }

  @Test
  void keepsWeightsWhoseCycleWouldBeTooLong() {
    LoadBalancer balancer = Picks.balancer("smooth-weighted-round-robin", 65_521, 32_749, 1);

    String word = Picks.word(balancer, 30 * RoundRobinPolicy.MAX_CYCLE_LENGTH);

    assertThat(word.chars().filter(id -> id == 'a').count() / (double) word.length())
        .isBetween(0.66, 0.67);
    assertThat(word.chars().filter(id -> id == 'c').count()).isBetween(8L, 12L);
  }

  /**
   * During a slow start, callers rebuild the cycle. If each turn compared all members, that would
   * take two trillion steps here instead of six million.
   */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void cycleOfALargeClusterComparesOnlyTheDifferentWeights() {
    int[] weights = new int[1_000_000];
    Arrays.setAll(weights, place -> 1 + place % 3);
    int[] turns = new int[weights.length];

    for (int place : RoundRobinAlgorithm.SMOOTH.cycle(weights)) {
      turns[place]++;
    }

    assertThat(Arrays.mismatch(turns, weights)).isEqualTo(-1);
  }

  /** The definition: ngx_http_upstream_get_peer, without failures. */
  private static final class NginxUpstream {
    private final int[] weights;
    private final int[] current;

    NginxUpstream(int[] weights) {
      this.weights = weights;
      this.current = new int[weights.length];
    }

    String pick() {
      int total = 0;
      int best = -1;
      for (int peer = 0; peer < weights.length; peer++) {
        current[peer] += weights[peer];
        total += weights[peer];
        if (best < 0 || current[peer] > current[best]) {
          best = peer;
        }
      }
      current[best] -= total;
      return Character.toString('a' + best);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"smooth-weighted-round-robin", "interleaved-weighted-round-robin"})
  void weightsHoldInALargeCluster(String policy) {
    List<Endpoint> endpoints =
        IntStream.range(0, 2_000)
            .mapToObj(i -> Endpoint.of("n" + i, "host" + i, 80).withWeight(i == 0 ? 1 : 100))
            .toList();
    try (LoadBalancer balancer =
        LoadBalancer.builder()
            .policy(Policies.named(policy))
            .source(EndpointSource.fixed(endpoints))
            .build()) {
      long canary =
          IntStream.range(0, 10 * 199_901)
              .filter(call -> balancer.pick().endpoint().id().equals("n0"))
              .count();

      assertThat(canary).isBetween(7L, 13L);
      assertThat(balancer.lease(e -> e.id().equals("n0")).endpoint().id()).isEqualTo("n0");
    }
  }
}
