package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How followers come to have the leader's log: paper, section 5.3. */
class ReplicationTest {
  /** The leader's log and the six others of the paper's Figure 7. */
  @Test
  void theSevenLogsOfFigure7BecomeEqual() {
    CoreCluster cluster =
        CoreCluster.of(
            Cores.stored(7, "1114455666"),
            Cores.stored(7, "111445566"),
            Cores.stored(7, "1114"),
            Cores.stored(7, "11144556666"),
            Cores.stored(7, "111445566677"),
            Cores.stored(7, "1114444"),
            Cores.stored(7, "11122233333"));

    cluster.elect(1);
    cluster.propose(1, "x");
    cluster.tick(10);

    for (int member = 1; member <= 7; member++) {
      assertThat(cluster.log(member)).hasSize(12).isEqualTo(cluster.log(1));
      assertThat(cluster.applied(member)).isEqualTo(cluster.log(1));
    }
  }

  /** Thousands of entries that differ, but only two terms: the leader needs few questions. */
  @Test
  void oneRejectionSkipsAWholeTerm() {
    CoreCluster cluster =
        CoreCluster.of(
            Cores.stored(4, "1" + "4".repeat(3_000)),
            Cores.stored(4, "1" + "2".repeat(2_000) + "3".repeat(2_000)),
            Cores.stored(4, "1"));
    int[] rejections = {0};
    cluster.connect(message -> {
      rejections[0] += message instanceof AppendResponse response && !response.accepted() ? 1 : 0;
      return true;
    });

    cluster.elect(1);
    cluster.tick(10);

    assertThat(cluster.log(2)).isEqualTo(cluster.log(1));
    assertThat(rejections[0]).isLessThan(5);
  }

  @Test
  void proposalsOfOneIterationShareOneMessageAndOneWrite() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    RaftCore leader = cluster.core(1);

    for (int i = 0; i < 10; i++) {
      leader.propose(new byte[100]);
    }
    Output output = leader.drain();

    assertThat(output.persist().entries()).hasSize(10);
    assertThat(output.messages())
        .hasSize(2)
        .allSatisfy(message -> assertThat(((AppendRequest) message).entries()).hasSize(10));
  }

  @Test
  void leaderPipelinesEntriesUntilTheWindowIsFull() {
    CoreOptions options =
        CoreOptions.of(1)
            .withMaxBatchBytes(100)
            .withMaxInflightEntries(4)
            .withMaxInflightBytes(1_000_000);
    RaftCore leader = Cores.leader(options, StoredState.empty());
    leader.step(new AppendResponse(2, 1, 1, true, 1, 0, 0, 0));
    leader.drain();

    List<Integer> sent = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      leader.propose(new byte[60]);
      sent.add(leader.drain().messages().size());
    }
    leader.step(new AppendResponse(2, 1, 1, true, 3, 0, 0, 0));

    assertThat(sent).containsExactly(1, 1, 1, 1, 0, 0);
    assertThat(leader.drain().messages()).hasSize(2);
  }

  @Test
  void lostEntriesAreSentAgainAfterAHeartbeat() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    cluster.isolate(3);
    for (int i = 0; i < 20; i++) {
      cluster.propose(1, "command " + i);
      cluster.deliver();
    }

    cluster.heal();
    cluster.tick(10);

    assertThat(cluster.applied(3)).hasSize(21).isEqualTo(cluster.applied(1));
  }

  /** The follower rejects all that follows a lost request, but one response is enough. */
  @Test
  void onlyTheFirstRejectionCausesEntriesToBeSentAgain() {
    RaftCore leader = Cores.leader(CoreOptions.of(1), StoredState.empty());
    leader.step(new AppendResponse(2, 1, 1, true, 1, 0, 0, 0));
    for (int i = 0; i < 10; i++) {
      leader.propose(new byte[1]);
      leader.drain();
    }

    int sent = 0;
    for (long previous = 3; previous < 11; previous++) {
      leader.step(new AppendResponse(2, 1, 1, false, previous, 1, 1, 0));
      sent += leader.drain().messages().size();
    }

    assertThat(sent).isEqualTo(1);
  }

  @Test
  void connectionThatBreaksAndReturnsLosesNothing() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    cluster.isolate(2);
    cluster.propose(1, "command");
    cluster.deliver();

    cluster.core(1).reportUnreachable(2);
    cluster.heal();
    cluster.tick(10);

    assertThat(cluster.applied(2)).hasSize(2);
  }

  /** It holds a part of what the follower already has: nothing may be removed. */
  @Test
  void lateRequestRemovesNothing() {
    RaftCore follower = Cores.follower(2, 3, StoredState.empty());
    follower.step(new AppendRequest(1, 2, 1, 0, 0, Cores.log("111"), 0, 0));

    follower.step(new AppendRequest(1, 2, 1, 0, 0, Cores.log("1"), 0, 0));

    assertThat(follower.lastIndex()).isEqualTo(3);
  }

  @Test
  void followerRejectsEntriesThatWouldLeaveAGap() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(1, "11"));

    follower.step(new AppendRequest(1, 2, 1, 4, 1, List.of(Cores.entry(5, 1)), 0, 0));

    assertThat(Cores.persist(follower).messages())
        .containsExactly(new AppendResponse(2, 1, 1, false, 4, 2, 1, 0));
    assertThat(follower.lastIndex()).isEqualTo(2);
  }

  @Test
  void leaderOfAnOlderTermLearnsThatItsTermIsOver() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    cluster.connect(message -> message.to() != 1);
    cluster.elect(2);
    Role before = cluster.core(1).role();

    cluster.heal();
    cluster.tick(5);

    assertThat(before).isEqualTo(Role.LEADER);
    assertThat(cluster.core(1).leader()).isEqualTo(2);
  }

  @Test
  void replacedCommittedEntriesAreReportedBecauseALogWasLost() {
    RaftCore follower = Cores.follower(2, 3, StoredState.empty());
    follower.step(new AppendRequest(1, 2, 1, 0, 0, Cores.log("11"), 2, 0));
    AppendRequest other = new AppendRequest(3, 2, 2, 0, 0, Cores.log("2"), 0, 0);

    assertThatThrownBy(() -> follower.step(other))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageEndingWith("all up to 2 are committed: a member has lost its log");
  }

  @Test
  void emptyFollowerGetsTheLogFromItsFirstEntry() {
    RaftCore leader = Cores.leader(3, Cores.stored(1, "11"));

    leader.step(new AppendResponse(2, 1, 2, false, 2, 0, 0, 0));

    assertThat(leader.drain().messages())
        .singleElement()
        .isInstanceOfSatisfying(
            AppendRequest.class, request -> assertThat(request.previousIndex()).isZero());
  }

  @Test
  void entriesThatWereLostNoLongerFillTheWindow() {
    RaftCore leader =
        Cores.leader(CoreOptions.of(1).withMaxInflightBytes(100), StoredState.empty());
    AppendResponse hasFirstEntry = new AppendResponse(2, 1, 1, true, 1, 0, 0, 0);
    leader.step(hasFirstEntry);
    leader.propose(new byte[100]);
    leader.drain();

    leader.reportUnreachable(2);
    leader.step(hasFirstEntry);

    assertThat(leader.drain().messages())
        .anyMatch(
            message -> message instanceof AppendRequest request && !request.entries().isEmpty());
  }
}
