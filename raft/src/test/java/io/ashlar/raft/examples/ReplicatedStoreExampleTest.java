package io.ashlar.raft.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.examples.StoreMachine.Append;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members replicate an LSM store with the {@link StoreMachine}. */
class ReplicatedStoreExampleTest {
  private final String members =
      "alpha=localhost:%d,beta=localhost:%d,gamma=localhost:%d"
          .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next());

  @TempDir Path directory;

  private record Member(RaftNode node, StoreMachine store) implements AutoCloseable {
    int append(String key, String text) {
      return node.client().call(StoreMachine.TYPES, new Append(key, text.getBytes(UTF_8)));
    }

    String get(String key) {
      return node.read(() -> new String(store.get(key), UTF_8)).join();
    }

    @Override
    public void close() {
      node.close(); // first, because it uses the store
      store.close();
    }
  }

  private Member start(String name, String disk) {
    Path home = directory.resolve(disk);
    StoreMachine store = new StoreMachine(home.resolve("store"));
    Cluster cluster = Cluster.of(name, members).withDirectory(home);
    return new Member(
        RaftNode.builder(cluster).stateMachine(store).timeout(Duration.ofMinutes(1)).build(),
        store);
  }

  @Test
  void memberWithANewDiskReceivesABackupOfTheStoreAndTheCommandsAfterIt() {
    try (Member alpha = start("alpha", "disk1");
        Member beta = start("beta", "disk2")) {
      try (Member gamma = start("gamma", "disk3")) {
        gamma.append("owl", "hoo");
      }
      for (Member member : List.of(alpha, beta)) {
        assertThat(member.get("owl")).isEqualTo("hoo");
        member.node().snapshot().join();
      }
      alpha.append("owl", "-hoo");

      try (Member gamma = start("gamma", "disk4")) {
        assertThat(gamma.get("owl")).isEqualTo("hoo-hoo");
      }
    }
  }

  @Test
  void restartedMemberContinuesWithItsOwnStore() {
    try (Member alpha = start("alpha", "disk1");
        Member beta = start("beta", "disk2")) {
      try (Member gamma = start("gamma", "disk3")) {
        gamma.append("owl", "hoo");
      }
      alpha.append("owl", "-hoo");
      beta.append("owl", "!");

      try (Member gamma = start("gamma", "disk3")) {
        assertThat(gamma.get("owl")).isEqualTo("hoo-hoo!");
      }
    }
  }
}
