package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the README shows. */
class KvExampleTest {
  // snippet: cart
  record Cart(Set<String> items) {}

  // end

  @Test
  void threeNodesOutliveOneOfThem() {
    // snippet: cluster
    String members = "ada=localhost:4701,bob=localhost:4702,cyd=localhost:4703";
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

    assertThat(capitals.get("France")).isEqualTo("Paris");
    assertThat(capitals.explain("France").toString()).contains("is current").contains("by ada");
    ada.close();
    bob.close();
    cyd.close();
  }

  @Test
  void nodeOnDiskKeepsWhatConcurrentWritersAdd(@TempDir Path home) {
    String name = "ada";
    String members = name + "=" + LocalCluster.freeAddress();
    MeterRegistry registry = new SimpleMeterRegistry();
    // snippet: production
    // Without a directory, everything is in memory.
    KvNode node = KvNode.builder(Cluster.of(name, members).withDirectory(home)).build();
    new KvMetrics(node).bindTo(registry);
    // end

    // snippet: merge
    SiblingBucket<String, Cart> carts = node.siblingBucket("carts", String.class, Cart.class);
    carts.merge(
        "eve",
        versions -> {
          Set<String> items = new TreeSet<>();
          versions.forEach(cart -> items.addAll(cart.items()));
          items.add("tea");
          return new Cart(items);
        });
    // end

    carts.put("eve", new Cart(Set.of("nuts")), carts.emptyContext("eve"));
    assertThat(carts.get("eve").values())
        .containsExactlyInAnyOrder(new Cart(Set.of("tea")), new Cart(Set.of("nuts")));
    node.close();
  }
}
