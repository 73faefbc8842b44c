package io.ashlar.kv.examples;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes, each with a raft member and a kv node on one port. */
class OnePortExampleTest {
  /** Closed in reverse order. */
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  private record Process(KvNode kv, ReplicatedMap map) {}

  private Process start(String name, String members, Path home) {
    // snippet: one port
    Peers peers = Peers.open(Cluster.of(name, members).withDirectory(home));
    RaftNode raft = RaftNode.builder(peers).stateMachine(new MapStateMachine()).build();
    ReplicatedMap settings = ReplicatedMap.of(raft.client());
    KvNode kv = KvNode.builder(peers).build();
    // end
    Stream.of(peers, raft, settings, kv).forEach(open::push);
    return new Process(kv, settings);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable next : open) {
      next.close();
    }
  }

  @Test
  void raftAndKvShareOnePort(@TempDir Path home) {
    String members =
        Stream.of("ada", "bob", "cyd")
            .map(name -> name + "=localhost:" + FreePorts.next())
            .collect(Collectors.joining(","));
    Process ada = start("ada", members, home.resolve("ada"));
    Process bob = start("bob", members, home.resolve("bob"));
    Process cyd = start("cyd", members, home.resolve("cyd"));
    eventually(() -> assertThat(List.of(ada.kv, bob.kv, cyd.kv)).allMatch(KvNode::isReadable));

    ada.map.put("mode", new byte[] {1});
    ada.kv.bucket("capitals", String.class, String.class).put("France", "Paris");
    ada.kv.close(); // raft keeps the connections

    assertThat(bob.kv.bucket("capitals", String.class, String.class).get("France"))
        .isEqualTo("Paris");
    assertThat(ada.map.get("mode")).containsExactly(1);
    assertThat(cyd.map.get("mode")).containsExactly(1);
  }
}
