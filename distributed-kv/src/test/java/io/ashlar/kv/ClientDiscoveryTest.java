package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client stays with its cluster, wherever the nodes of that cluster move. */
@Tag("long")
class ClientDiscoveryTest {
  @TempDir Path directory;

  private static Bucket<Integer, String> data(KvStore store) {
    return store.bucket("data", Integer.class, String.class);
  }

  @Test
  void clientFollowsNodesToNewAddresses() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd")) {
      List<KvNode> nodes = cluster.startAll();
      KvClient client = cluster.connect(all -> all.withMembers(cluster.members.get("ada")));
      data(client).put(1, "tea");

      for (KvNode node : nodes.subList(0, 2)) {
        node.close();
        cluster.configure(node.name());
        LocalCluster.awaitServing(cluster.start(node.name()));
        eventually(() -> assertThat(client.status().isHealthy()).isTrue());
      }

      assertThat(data(client).get(1)).isEqualTo("tea");
    }
  }

  @Test
  void rejectedNodeDoesNotMisleadClients() {
    try (LocalCluster cluster = LocalCluster.inMemory("ada", "bob", "cyd")) {
      List<KvNode> nodes = cluster.startAll();
      KvClient client = cluster.connect();
      data(client).put(1, "tea");
      long id = client.status().clusterId();

      nodes.get(2).close();
      cluster.add(
          KvNode.builder(Cluster.of("cyd", "cyd=" + cluster.members.get("cyd")))
              .serveClients()
              .build());
      eventually(() -> assertThat(client.describe()).contains("is not used"));

      assertThat(data(client).get(1)).isEqualTo("tea");
      assertThat(data(cluster.connect(all -> all.withExpectedId(id))).get(1)).isEqualTo("tea");
      KvClient stranger = cluster.connect(all -> all.withExpectedId(id + 1));
      assertThatThrownBy(stranger::status)
          .isExactlyInstanceOf(KvException.class)
          .hasMessageContaining("seeds");
      assertThatThrownBy(() -> data(stranger).get(1))
          .isExactlyInstanceOf(KvException.class)
          .hasMessageContaining("seeds");
    }
  }

  @Test
  void nodeThatListsOnlyItselfFoundsAClusterOnlyWhenToldTo() {
    Cluster alone = Cluster.of("ada", "ada=" + LocalCluster.freeAddress()).withDirectory(directory);

    assertThatIllegalStateException()
        .isThrownBy(KvNode.builder(alone)::build)
        .withMessageContaining("withBootstrap");
    for (Cluster start : List.of(alone.withBootstrap(), alone)) {
      try (KvNode ada = KvNode.builder(start).build()) {
        LocalCluster.awaitServing(ada);
      }
    }
  }
}
