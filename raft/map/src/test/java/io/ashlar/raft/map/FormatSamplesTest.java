package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftRecovery;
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
    FormatSample.extract("map-0.1.zip", directory, this::record);

    RaftRecovery.restore(directory.resolve("backup"), cluster("restored"));
    try (RaftNode node = start(cluster("restored"));
        ReplicatedMap map = ReplicatedMap.of(node.client())) {
      assertThat(map.get("in the snapshot")).containsExactly(1);
    }
    try (RaftNode node = start(cluster("member"));
        ReplicatedMap map = ReplicatedMap.of(node.client())) {
      assertThat(map.get("in the snapshot")).containsExactly(1);
      assertThat(map.get("in the log")).containsExactly(2);
    }
  }

  private void record() throws Exception {
    try (RaftNode node = start(cluster("member").withBootstrap());
        ReplicatedMap map = ReplicatedMap.of(node.client())) {
      map.put("in the snapshot", new byte[] {1});
      node.snapshotAsync().join();
      node.client().backup(directory.resolve("backup"));
      map.put("in the log", new byte[] {2});
    }
  }

  private Cluster cluster(String folder) {
    return Cluster.of("a", "a=localhost:" + FreePorts.next())
        .withDirectory(directory.resolve(folder));
  }

  private static RaftNode start(Cluster cluster) {
    return RaftNode.builder(cluster)
        .stateMachine(new MapStateMachine())
        .timeout(Duration.ofMinutes(1))
        .build();
  }
}
