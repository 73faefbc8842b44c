package io.ashlar.kv.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvMetrics;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.Versions;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The most common uses of the store, with all nodes in one JVM.
 *
 * <p>An application can use a node as soon as it is built, because calls wait for the cluster to
 * form. It needs no {@code awaitServing}. These tests use that helper only before they inspect a
 * node's own replica, or close a node that has not made a call.
 */
class KvExampleTest {
  record Session(String user) {}

  // snippet: cart
  record Cart(Set<String> items) {}

  // end

  @Test
  void dataSurvivesTheLossOfOneNode() {
    String members = members("ada", "bob", "cyd");
    // snippet: cluster
    // members is "ada=localhost:4701,bob=localhost:4702,cyd=localhost:4703"
    KvNode ada = KvNode.builder(Cluster.of("ada", members)).build();
    KvNode bob = KvNode.builder(Cluster.of("bob", members)).build();
    KvNode cyd = KvNode.builder(Cluster.of("cyd", members)).build();

    ada.bucket("capitals", String.class, String.class).put("France", "Paris");
    ada.close(); // its memory is lost
    ada = KvNode.builder(Cluster.of("ada", members)).build();

    Bucket<String, String> capitals = ada.bucket("capitals", String.class, String.class);
    System.out.println(capitals.get("France")); // Paris
    System.out.println(capitals.explain("France"));
    // end

    awaitServing(ada);
    assertThat(capitals.get("France")).isEqualTo("Paris");
    assertThat(capitals.explain("France").toString())
        .containsPattern("is current: version \\d+\\.1 by ada");
    Stream.of(ada, bob, cyd).forEach(KvNode::close);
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
  void concurrentWritesBecomeSiblingsThatCanBeMerged(@TempDir Path home) {
    String name = "ada";
    String members = members(name);
    MeterRegistry registry = new SimpleMeterRegistry();
    // A node that lists only itself must be told once to bootstrap its cluster.
    awaitServing(
            KvNode.builder(Cluster.of(name, members).withDirectory(home).withBootstrap()).build())
        .close();
    // snippet: production
    // Without a directory, everything is in memory.
    KvNode node =
        KvNode.builder(Cluster.of(name, members).withDirectory(home)).serveClients().build();
    new KvMetrics(node).bindTo(registry);
    // end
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
    try (KvNode node = start("ada", members)) {
      node.bucket("sessions", String.class, Session.class).put("91c0", new Session("mal"));
      // snippet: client
      KvClient client = KvClient.connect(Cluster.ofClient(members));
      Bucket<String, Session> sessions = client.bucket("sessions", String.class, Session.class);
      sessions.put("7f3a", new Session("eve"), Duration.ofMinutes(30));
      sessions.entries().forEach(System.out::println);
      // end

      assertThat(sessions.size()).isEqualTo(2);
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
    return KvNode.builder(Cluster.of(name, members))
        .partitions(8)
        .timeout(Duration.ofMinutes(1))
        .serveClients()
        .build();
  }

  private static KvNode awaitServing(KvNode node) {
    eventually(() -> assertThat(node.isReadable()).isTrue());
    return node;
  }
}
