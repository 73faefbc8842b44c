package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Proposals and reads without a leader, and those that the leader rejects. */
@Tag("long")
class ProposalTest {
  @Test
  void forwardedCommandEndsWhenAnotherLeaderIsElected() {
    VirtualGroup group =
        new VirtualGroup((node, options) ->
            options.stateMachine(new TestCluster.Texts()).electionTimeout(Duration.ofMillis(150)));
    RaftNode follower = group.node(group.followers().get(0));
    group.simulation.node(group.leader()).pause();

    CompletableFuture<ProposalResult> forwarded = follower.proposeAsync(new byte[1]);
    group.run(1_200);

    assertThat(forwarded.getNow(null)).isInstanceOf(ProposalResult.Unknown.class);
  }

  @Test
  void proposalsAndReadsWaitForALeader() {
    VirtualGroup group =
        new VirtualGroup((node, options) -> options.stateMachine(new TestCluster.Texts()));
    List.of("beta", "gamma").forEach(group::kill);
    group.await(() -> group.node("alpha").status().leader().isEmpty());
    CompletableFuture<ProposalResult> proposal = group.node("alpha").proposeAsync(new byte[1]);
    CompletableFuture<Integer> read = group.node("alpha").readAsync(() -> 1);
    group.run(1_000);

    group.restart("beta");

    assertThat(group.result(proposal)).isInstanceOf(ProposalResult.Committed.class);
    assertThat(group.result(read)).isEqualTo(1);
  }

  @Test
  void leaderRejectsMalformedCommands() {
    VirtualGroup group = new VirtualGroup();
    RaftNode follower = group.node(group.followers().get(0));

    assertThat(group.result(follower.proposeAsync(new byte[256])))
        .isInstanceOf(ProposalResult.Rejected.class);
    assertThatThrownBy(() -> group.result(follower.client().callAsync(new byte[] {99})))
        .hasMessageContaining("rejects the command");
    assertThatThrownBy(() -> group.result(follower.client().queryAsync(new byte[] {99})))
        .hasMessageContaining("the query has failed");
    group.put(follower.name(), "the session", "continues");
  }

  @Test
  void outOfMemoryOnTheLeaderIsNotReportedAsAMalformedCommand() {
    StateMachine exhausted =
        new StatelessMachine() {
          @Override
          public int versionOf(byte[] command) {
            throw new OutOfMemoryError("Java heap space");
          }

          @Override
          public byte[] apply(long index, byte[] command) {
            return command;
          }
        };
    VirtualGroup group = new VirtualGroup((node, options) -> options.stateMachine(exhausted));

    assertThatThrownBy(() -> group.result(group.node("alpha").client().callAsync(new byte[1])))
        .hasMessageContaining("the leader is out of memory");
  }
}
