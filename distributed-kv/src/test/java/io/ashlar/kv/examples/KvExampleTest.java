package io.ashlar.kv.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvMetrics;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.Versions;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The most common uses of the store, with all nodes in one JVM.
 *
 * <p>An application can use a node as soon as it is built, because calls wait for the cluster to
 * form. These tests wait for a healthy cluster only before they close a node.
 */
class KvExampleTest {
  record Session(String user) {}

  // snippet: cart
  record Cart(Set<String> items) {}

  // end

  @Test
  void dataSurvivesTheLossOfOneNode() {
    String members = members("ada", "bob", "cyd");
    KvNode ada = start("ada", members);
    try (KvNode bob = start("bob", members);
        KvNode cyd = start("cyd", members)) {
      eventually(() -> assertThat(bob.status().isHealthy()).isTrue());
      ada.bucket("capitals", String.class, String.class).put("France", "Paris");

      ada.close();

      eventually(() ->
          assertThat(cyd.status().nodes())
              .anyMatch(
                  node -> node.name().equals("ada") && node.state() == NodeState.UNREACHABLE));
      assertThat(cyd.bucket("capitals", String.class, String.class).get("France"))
          .isEqualTo("Paris");
    } finally {
      ada.close();
    }
  }

  @Test
  void readsAndWritesFailWithoutAQuorum() {
    String members = members("ada", "bob", "cyd");
    KvNode bob = start("bob", members);
    KvNode cyd = start("cyd", members);
    try (KvNode ada = start("ada", members)) {
      eventually(() -> assertThat(ada.status().isHealthy()).isTrue());
      MeterRegistry meters = new SimpleMeterRegistry();
      new KvMetrics(ada).bindTo(meters);
      Bucket<String, Long> balances = ada.bucket("balances", String.class, Long.class);
      balances.put("eve", 100L);

      cyd.close();
      balances.put("eve", 90L); // two of three replicas are enough
      bob.close();
      eventually(() -> assertThat(meters.get("ashlar.kv.connected").gauge().value()).isZero());

      assertThatThrownBy(() -> balances.put("eve", 0L))
          .isInstanceOf(NotEnoughReplicasException.class)
          .hasMessageContainingAll(
              "needs 2 replicas, and 1 are available", "bob is not connected", "It had no effect");
      assertThatThrownBy(() -> balances.get("eve")).isInstanceOf(NotEnoughReplicasException.class);
    } finally {
      bob.close();
      cyd.close();
    }
  }

  @Test
  void concurrentWritesBecomeSiblingsThatCanBeMerged() {
    KvNode node = start("ada", members("ada"));
    // snippet: merge
    SiblingBucket<String, Cart> carts = node.siblingBucket("carts", String.class, Cart.class);
    Versions<Cart> read = carts.get("eve");
    carts.put("eve", new Cart(Set.of("tea")), read.context()); // the phone
    carts.put("eve", new Cart(Set.of("nuts")), read.context()); // the laptop, at the same time
    System.out.println(carts.explain("eve"));

    Cart cart =
        carts.merge(
            "eve",
            siblings -> {
              Set<String> items = new TreeSet<>();
              siblings.forEach(sibling -> items.addAll(sibling.items()));
              return new Cart(items); // [nuts, tea]
            });
    // end

    assertThat(carts.explain("eve").toString())
        .containsPattern("values .ada=(\\d+\\.3)., version vector .ada=\\1");
    assertThat(cart.items()).containsExactly("nuts", "tea");
    assertThat(carts.get("eve").values()).containsExactly(cart);
    node.close();
  }

  @Test
  void clientStoresASessionWithATimeToLive() {
    String members = members("ada");
    AtomicReference<Duration> skipped = new AtomicReference<>(Duration.ZERO);
    InstantSource clock = () -> Instant.now().plus(skipped.get());
    try (KvNode node = builder("ada", members).clock(clock).build()) {
      node.conditionalBucket("sessions", String.class, Session.class)
          .put("91c0", new Session("mal"));
      // snippet: client
      KvClient client = KvClient.connect(Cluster.ofClient(members));
      ConditionalBucket<String, Session> sessions =
          client.conditionalBucket("sessions", String.class, Session.class);
      sessions.put("7f3a", new Session("eve"), Duration.ofMinutes(30));
      sessions.entries().forEach(System.out::println);
      // end

      assertThat(sessions.size()).isEqualTo(2);
      assertThat(sessions.expiresAt("7f3a")).isPresent();
      assertThat(sessions.expiresAt("91c0")).isEmpty();

      skipped.set(Duration.ofMinutes(31));

      eventually(() -> assertThat(sessions.get("7f3a")).isNull());
      assertThat(sessions.get("91c0")).as("without a time to live").isEqualTo(new Session("mal"));
      client.close();
    }
  }

  @Test
  void conditionalWritesReserveANameAndConsumeACodeOnce() {
    try (KvNode node = start("ada", members("ada"))) {
      // snippet: conditional
      ConditionalBucket<String, String> owners =
          node.conditionalBucket("owners", String.class, String.class);
      boolean isReserved = owners.putIfAbsent("@eve", "user 17"); // true
      boolean isTaken = !owners.putIfAbsent("@eve", "user 18"); // true
      owners.compareAndSet("@eve", "user 17", "user 19");

      ConditionalBucket<String, Integer> codes =
          node.conditionalBucket("codes", String.class, Integer.class);
      codes.put("eve", 402_117, Duration.ofMinutes(5));
      boolean isLoggedIn = codes.compareAndDelete("eve", 402_117); // true for one caller only

      ConditionalBucket<String, Long> visits =
          node.conditionalBucket("visits", String.class, Long.class);
      long count = visits.update("/home", old -> old == null ? 1 : old + 1);
      // end

      assertThat(isReserved && isTaken && isLoggedIn).isTrue();
      assertThat(owners.get("@eve")).isEqualTo("user 19");
      assertThat(codes.compareAndDelete("eve", 402_117)).isFalse();
      assertThat(count).isOne();
    }
  }

  private static String members(String... names) {
    return Stream.of(names)
        .map(name -> name + "=localhost:" + FreePorts.next())
        .collect(Collectors.joining(","));
  }

  private static KvNode start(String name, String members) {
    return builder(name, members).build();
  }

  private static KvNodeBuilder builder(String name, String members) {
    return KvNode.builder(Cluster.of(name, members))
        .partitions(8)
        .timeout(Duration.ofMinutes(1))
        .serveClients();
  }
}
