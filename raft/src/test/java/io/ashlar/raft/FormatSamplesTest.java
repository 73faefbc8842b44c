package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  @TempDir Path directory;

  @Test
  void readsTheLogTheSnapshotAndTheBackup() throws Exception {
    FormatSample.extract("member-0.1.zip", directory, this::record);

    RaftRecovery.restore(directory.resolve("backup"), cluster("restored"));
    try (RaftNode node = start(cluster("restored"))) {
      KeyValueStore.Client map = new KeyValueStore.Client(node.client());
      assertThat(map.get("in the snapshot")).isEqualTo("1");
    }
    try (RaftNode node = start(cluster("member"))) {
      KeyValueStore.Client map = new KeyValueStore.Client(node.client());
      assertThat(map.get("in the snapshot")).isEqualTo("1");
      assertThat(map.get("in the log")).isEqualTo("2");
    }
  }

  private void record() throws Exception {
    try (RaftNode node = start(cluster("member").withBootstrap())) {
      KeyValueStore.Client map = new KeyValueStore.Client(node.client());
      map.put("in the snapshot", "1");
      node.snapshotAsync().join();
      node.client().backup(directory.resolve("backup"));
      map.put("in the log", "2");
    }
  }

  private Cluster cluster(String folder) {
    return Cluster.of("a", "a=localhost:" + FreePorts.next())
        .withDirectory(directory.resolve(folder));
  }

  private static RaftNode start(Cluster cluster) {
    return RaftNode.builder(cluster)
        .stateMachine(new KeyValueStore())
        .timeout(Duration.ofMinutes(1))
        .build();
  }
}
