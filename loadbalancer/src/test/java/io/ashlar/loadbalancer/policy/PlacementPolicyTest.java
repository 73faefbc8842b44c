package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.Ketama;
import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.resilience.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Policies that look at a call's key. */
class PlacementPolicyTest {
  private static final int KEYS = 20_000;

  @ParameterizedTest
  @ValueSource(strings = {"ring", "bounded-ring", "ketama", "maglev", "rendezvous"})
  void movesOnlyTheKeysOfAnUnhealthyEndpoint(String policy) {
    LoadBalancer balancer = balancer(policy, new EndpointFeed(endpoints(10)));
    List<String> before = owners(balancer);

    balancer.drain("e3");
    List<String> without = owners(balancer);
    balancer.undrain("e3");

    assertThat(without).doesNotContain("e3");
    for (int key = 0; key < KEYS; key++) {
      if (!before.get(key).equals("e3")) {
        assertThat(without.get(key)).isEqualTo(before.get(key));
      }
    }
    assertThat(owners(balancer)).isEqualTo(before);
    assertThat(balancer.explain(1).reason()).contains("key");
  }

  /** A client that starts before its servers may hash its keys in advance. */
  @Test
  void ketamaHashDoesNotDependOnWhetherThereAreEndpoints() {
    LoadBalancer balancer = balancer("ketama", new EndpointFeed(List.of()));

    assertThat(balancer.hash("user 42")).isEqualTo(Ketama.hash("user 42"));
  }

  /** The share of keys that move when the fourth of ten leaves for good. */
  @ParameterizedTest
  @CsvSource({"ring, 0.10", "maglev, 0.10", "rendezvous, 0.10", "ketama, 0.10"})
  void movesFewKeysWhenAnEndpointLeavesInTheMiddle(String policy, double share) {
    List<Endpoint> endpoints = endpoints(10);
    EndpointFeed feed = new EndpointFeed(endpoints);
    LoadBalancer balancer = balancer(policy, feed);
    List<String> before = owners(balancer);

    endpoints.remove(3);
    feed.publish(endpoints);
    List<String> after = owners(balancer);

    long moved =
        IntStream.range(0, KEYS).filter(key -> !after.get(key).equals(before.get(key))).count();
    assertThat(moved / (double) KEYS).isCloseTo(share, within(0.03));
  }

  /** Fails if the number of points depends on the least weight: then nearly all keys move. */
  @ParameterizedTest
  @ValueSource(strings = {"ring", "bounded-ring", "rendezvous"})
  void movesFewKeysForACanary(String policy) {
    List<Endpoint> endpoints = endpoints(11);
    endpoints.replaceAll(endpoint -> endpoint.withWeight(100));
    endpoints.set(10, endpoints.get(10).withWeight(1));
    EndpointFeed feed = new EndpointFeed(endpoints.subList(0, 10));
    LoadBalancer balancer = balancer(policy, feed);
    List<String> before = owners(balancer);

    feed.publish(endpoints);
    List<String> after = owners(balancer);

    long moved =
        IntStream.range(0, KEYS).filter(key -> !after.get(key).equals(before.get(key))).count();
    assertThat(moved / (double) KEYS).isLessThan(0.01);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ring", "maglev", "rendezvous", "ketama"})
  void givesKeysByWeight(String policy) {
    List<Endpoint> endpoints = endpoints(4);
    endpoints.set(0, endpoints.get(0).withWeight(300));
    endpoints.replaceAll(e -> e.weight() == 300 ? e : e.withWeight(100));

    List<String> owners = owners(balancer(policy, new EndpointFeed(endpoints)));

    long first = owners.stream().filter("e0"::equals).count();
    assertThat(first / (double) KEYS).isCloseTo(0.5, within(0.05));
  }

  /**
   * One endpoint joins or leaves clusters of random weights, whose sizes lie around all limits that
   * the tables have or had.
   */
  @ParameterizedTest
  @CsvSource({"ring, 0", "bounded-ring, 0", "rendezvous, 0", "maglev, 0.04", "ketama, 0.06"})
  @Tag("long")
  void movesNoKeysBetweenOtherEndpoints(String policy, double tolerated) {
    SplittableRandom random = new SplittableRandom(11);
    for (int size : new int[] {3, 10, 64, 100, 128, 655, 1_048}) {
      List<Endpoint> endpoints = endpoints(size + 1);
      endpoints.replaceAll(endpoint -> endpoint.withWeight(1 << random.nextInt(3)));
      EndpointFeed feed = new EndpointFeed(endpoints.subList(0, 2));
      LoadBalancer balancer = balancer(policy, feed);
      feed.publish(endpoints.subList(0, size));
      List<String> before = owners(balancer);

      feed.publish(endpoints);
      List<String> after = owners(balancer);

      String joined = "e" + size;
      long moved =
          IntStream.range(0, KEYS)
              .filter(key -> !after.get(key).equals(joined))
              .filter(key -> !after.get(key).equals(before.get(key)))
              .count();
      assertThat(moved / (double) KEYS)
          .as("%s, endpoint %d", policy, size + 1)
          .isLessThanOrEqualTo(tolerated);
    }
  }

  /** Caches depend on it. */
  @ParameterizedTest
  @ValueSource(strings = {"ring", "bounded-ring", "ketama", "maglev", "rendezvous"})
  void agreesWithARestartedClient(String policy) {
    List<Endpoint> endpoints = endpoints(20);
    EndpointFeed feed = new EndpointFeed(endpoints);
    LoadBalancer running = balancer(policy, feed);

    endpoints.remove(3);
    Collections.shuffle(endpoints, new Random(1));
    feed.publish(endpoints);

    assertThat(owners(running)).isEqualTo(owners(balancer(policy, new EndpointFeed(endpoints))));
  }

  /** One key that everybody wants. */
  @Test
  void spreadsAHotKey() {
    LoadBalancer balancer = balancer("bounded-ring", new EndpointFeed(endpoints(10)));

    List<Lease> open = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      open.add(balancer.lease("everybody's"));
    }

    assertThat(balancer.snapshot().members())
        .allSatisfy(member -> assertThat(member.inFlight()).isLessThanOrEqualTo(10));
    open.forEach(lease -> lease.close(Outcome.SUCCESS));
    assertThat(balancer.lease("everybody's").endpoint()).isEqualTo(open.get(0).endpoint());
    assertThat(balancer.lease(0, endpoint -> endpoint.id().equals("e7")).endpoint().id())
        .isEqualTo("e7");
  }

  /** Fails if calls without a key have one in common: all second attempts go to one endpoint. */
  @Test
  void spreadsRetriesWithoutAKey() {
    LoadBalancer balancer = balancer("ring", new EndpointFeed(endpoints(10)));

    Set<Endpoint> called = new HashSet<>();
    for (int i = 0; i < 200; i++) {
      called.add(balancer.lease(endpoint -> !endpoint.id().equals("e3")).endpoint());
    }

    assertThat(called).hasSize(9); // all but once in 10^6 runs
  }

  /**
   * Fails if the shares of an endpoint that is out stay free: then all others look full, and keys
   * go anywhere.
   */
  @Test
  void boundsByTheSharesOfAvailableEndpoints() {
    EndpointFeed feed = new EndpointFeed(endpoints(4));
    LoadBalancer bounded = balancer("bounded-ring", feed);
    LoadBalancer unbounded = balancer("ring", feed);
    for (String out : List.of("e0", "e1")) {
      bounded.drain(out);
      unbounded.drain(out);
    }

    int strays = 0;
    for (int key = 0; key < 1_000; key++) {
      long hash = Murmur3.hash64(key);
      Endpoint owner = unbounded.pick(hash).endpoint();
      strays += bounded.lease(hash).endpoint().equals(owner) ? 0 : 1;
    }

    assertThat(strays).isLessThan(100);
  }

  /**
   * {@code KetamaTest} shows that the ring agrees with another client. Fails if the balancer hashes
   * keys with its own function.
   */
  @Test
  void findsTheServersOfOtherClientsOfMemcached() {
    List<Endpoint> servers = endpoints(10);
    HashRing<String> client =
        Ketama.ring(servers.stream().map(s -> new KeyOwner<>(s.id(), 1, s.id())).toList());
    LoadBalancer balancer = balancer("ketama", new EndpointFeed(servers));

    for (int i = 0; i < 1_000; i++) {
      String key = "user:" + i;
      String expected = client.owner(Ketama.hash(key));
      assertThat(balancer.lease(key).endpoint().id()).isEqualTo(expected);
      assertThat(balancer.explain(balancer.hash(key)).endpoint().id()).isEqualTo(expected);
    }
  }

  private static LoadBalancer balancer(String policy, EndpointFeed feed) {
    return LoadBalancer.builder().source(feed).policy(Policies.named(policy)).build();
  }

  private static List<Endpoint> endpoints(int number) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      endpoints.add(Endpoint.of("e" + i, "10.0.0." + i, 80));
    }
    return endpoints;
  }

  private static List<String> owners(LoadBalancer balancer) {
    return IntStream.range(0, KEYS)
        .mapToObj(key -> balancer.pick(Murmur3.hash64(key)).endpoint().id())
        .toList();
  }
}
