package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several groups on the same connections and in the same directory. */
class NamedGroupTest {
  @Test
  void namedGroupRunsBesideTheUnnamedOne(@TempDir Path directory) {
    Cluster cluster =
        Cluster.of("a", "a=localhost:" + FreePorts.next()).withBootstrap().withDirectory(directory);
    Duration patience = Duration.ofMinutes(1);
    try (Peers peers = Peers.open(cluster);
        RaftNode unnamed = RaftNode.builder(peers).timeout(patience).build();
        RaftNode named = RaftNode.builder(peers).group("other").timeout(patience).build()) {
      assertThat(unnamed.awaitLeader()).isEqualTo("a");
      assertThat(named.awaitLeader()).isEqualTo("a");
      assertThat(directory.resolve("other/raft")).isDirectory();

      assertThatIllegalStateException().isThrownBy(() -> RaftNode.builder(cluster).group("own"));
      assertThatIllegalStateException()
          .isThrownBy(() -> RaftNode.builder(peers).group("x").group("y"));
      assertThatIllegalArgumentException()
          .isThrownBy(() -> RaftNode.builder(peers).group("x").serveClients().build());
    }
  }
}
