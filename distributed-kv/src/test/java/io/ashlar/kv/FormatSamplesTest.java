package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  @TempDir Path directory;

  @Test
  void readsTheDirectoryAndTheBackup() throws Exception {
    FormatSample.extract("node-0.1.zip", directory, this::record);

    try (KvNode node = start(cluster("node"));
        KvNode restored = start(cluster("restored").withBootstrap())) {
      restored.restore(directory.resolve("backup"));
      for (KvNode each : List.of(node, restored)) {
        Bucket<String, String> capitals = each.bucket("capitals", String.class, String.class);
        assertThat(capitals.get("France")).isEqualTo("Paris");
        assertThat(each.siblingBucket("carts", String.class, String.class).get("eve").values())
            .containsExactlyInAnyOrder("tea", "nuts");
      }
    }
  }

  private void record() throws Exception {
    try (KvNode node = start(cluster("node").withBootstrap())) {
      node.bucket("capitals", String.class, String.class).put("France", "Paris");
      SiblingBucket<String, String> carts = node.siblingBucket("carts", String.class, String.class);
      Versions<String> empty = carts.get("eve");
      carts.put("eve", "tea", empty.context());
      carts.put("eve", "nuts", empty.context());
      node.backup(directory.resolve("backup"));
    }
  }

  private Cluster cluster(String folder) {
    return Cluster.of("a", "a=localhost:" + FreePorts.next())
        .withDirectory(directory.resolve(folder));
  }

  private static KvNode start(Cluster cluster) {
    return LocalCluster.awaitServing(
        KvNode.builder(cluster).partitions(8).timeout(Duration.ofMinutes(1)).build());
  }
}
