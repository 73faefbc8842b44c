package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.wire.Handshake;
import io.ashlar.raft.wire.ObservedProgress;
import io.ashlar.raft.wire.Progress;
import io.ashlar.testkit.process.FreePorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

  /** Fails if the group's channel gets the same name as the channel for administrators. */
  @Test
  void groupNamedAdminRunsBesideOneThatServesClients() {
    Duration patience = Duration.ofMinutes(1);
    try (Peers peers = Peers.open(Cluster.of("a", "a=localhost:" + FreePorts.next()));
        RaftNode unnamed =
            RaftNode.builder(peers).inMemory().serveClients().timeout(patience).build();
        RaftNode named =
            RaftNode.builder(peers).inMemory().group("admin").timeout(patience).build()) {
      assertThat(unnamed.awaitLeader()).isEqualTo("a");
      assertThat(named.awaitLeader()).isEqualTo("a");
    }
  }

  /**
   * Fails if two emptied members bootstrap a second group, because their connections have kept the
   * handshake in which the third one was still new.
   */
  @Test
  void handshakeThatSharedConnectionsHaveKeptDoesNotFoundAGroup() {
    String members = "a=localhost:" + FreePorts.next() + ",b=localhost:" + FreePorts.next();
    Handshake old =
        new Handshake(
            new Progress(7, 1, List.of(1L), 0, 0),
            ObservedProgress.NONE,
            "localhost:1",
            0,
            List.of("a", "b"),
            0,
            Membership.NONE,
            List.of());
    try (Peers a = Peers.open(Cluster.of("a", members));
        Peers b = Peers.open(Cluster.of("b", members));
        RaftNode node = RaftNode.builder(a).inMemory().build()) {
      b.register(
          "raft",
          Audience.MEMBERS,
          new PeerHandler() {
            @Override
            public byte[] handshake(PeerId peer) {
              return old.encode();
            }

            @Override
            public void onMessage(PeerId peer, ByteBuffer message) {}
          });

      String description =
          await()
              .atMost(Duration.ofMinutes(1))
              .until(node::describe, text -> text.contains("is connected"));

      assertThat(description).contains("it waits for [b]");
    }
  }

  @Test
  void membersOnSharedConnectionsFoundAGroup() {
    String members = "a=localhost:" + FreePorts.next() + ",b=localhost:" + FreePorts.next();
    Duration patience = Duration.ofMinutes(1);
    try (Peers a = Peers.open(Cluster.of("a", members));
        Peers b = Peers.open(Cluster.of("b", members));
        RaftNode first = RaftNode.builder(a).inMemory().timeout(patience).build();
        RaftNode second = RaftNode.builder(b).inMemory().timeout(patience).build()) {
      assertThat(first.awaitLeader()).isIn("a", "b");
      assertThat(second.client().members()).hasSize(2);
    }
  }
}
