package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.Cluster;
import io.ashlar.raft.engine.NoState;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members without a state machine. */
@Tag("long")
class ElectionOnlyTest {
  @TempDir Path directory;

  @Test
  void memberWithoutAStateMachineNeitherAcceptsCallsNorDropsAState() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      cluster.write("100");
      TestCluster.result(cluster.node("alone").snapshotAsync());
    }
    Cluster alone = Cluster.of("alone", LocalMembers.members("alone"));
    try (RaftNode node =
        RaftNode.builder(alone.withBootstrap().withDirectory(directory.resolve("alone"))).build()) {
      CompletableFuture<Throwable> failure = new CompletableFuture<>();
      node.onFailure(failure::complete);
      assertThat(TestCluster.result(failure)).hasMessageContaining("no state machine");
    }
    try (RaftNode node = RaftNode.builder(alone).inMemory().build()) {
      assertThatThrownBy(() -> new KeyValueStore.Client(node.client()).put("key", "value"))
          .hasMessageContaining("no state machine");
    }
  }

  @Test
  void groupThatOnlyElectsCommitsProposalsWithoutEffect() {
    VirtualGroup group = new VirtualGroup((node, options) -> options.stateMachine(new NoState()));

    assertThat(group.result(group.node("beta").proposeAsync(new byte[1])))
        .isInstanceOf(ProposalResult.Committed.class);
  }

  @Test
  void groupInWhichOneMemberLacksItsStateMachineRejectsCommandsUnderEveryLeader() {
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options.stateMachine(
                node.name().equals("gamma") ? new NoState() : new TestCluster.Texts()));

    for (String leader : List.of("gamma", "alpha")) {
      group.result(
          group.node("beta").client().changeAsync(MembershipChange.transferLeadership(leader)));

      assertThat(group.result(group.node(leader).proposeAsync(new byte[1])))
          .isInstanceOf(ProposalResult.Rejected.class)
          .asString()
          .contains("has no state machine");
    }
  }

  @Test
  void groupThatOnlyElectsRestartsFromItsSnapshot() {
    Cluster alone =
        Cluster.of("a", LocalMembers.members("a")).withBootstrap().withDirectory(directory);
    for (int start = 0; start < 2; start++) {
      try (RaftNode node = RaftNode.builder(alone).administrators("ops").build()) {
        assertThat(node.awaitLeader()).isEqualTo("a");
        assertThat(TestCluster.result(node.snapshotAsync())).isPositive();
      }
    }
  }
}
