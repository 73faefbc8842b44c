package io.ashlar.kv;

import static io.ashlar.kv.LocalCluster.awaitServing;
import static io.ashlar.kv.LocalCluster.freeAddress;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's snippets that start nodes. The other ones are part of the example tests. */
class GuideTest {
  @Test
  void nodeThatRestartsInMemoryStillReadsItsValue() {
    String members = "ada=%s,bob=%s,cyd=%s".formatted(freeAddress(), freeAddress(), freeAddress());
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
  void productionNodeStartsFromItsDirectoryAndReportsMetrics(@TempDir Path home) {
    String name = "ada";
    String members = name + "=" + freeAddress();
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

    try (node) {
      awaitServing(node);
      assertThat(registry.get("ashlar.kv.readable").gauge().value()).isOne();
    }
  }
}
