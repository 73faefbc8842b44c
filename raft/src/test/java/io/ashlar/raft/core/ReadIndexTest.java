package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.ReadIndexRequest;
import io.ashlar.raft.protocol.ReadIndexResponse;
import org.junit.jupiter.api.Test;

/** Linearizable reads without an entry in the log: thesis, section 6.4. */
class ReadIndexTest {
  private static AppendResponse holds(int member, long index, long round) {
    return new AppendResponse(member, 1, 1, true, index, 0, 0, round);
  }

  @Test
  void leaderRespondsOnceAMajorityStillFollowsIt() {
    RaftCore leader = Cores.leader(3, StoredState.empty());
    leader.step(holds(2, 1, 0));
    leader.drain();

    leader.readIndex(77);
    Output asked = leader.drain();
    leader.step(holds(3, 1, 0));
    boolean confirmedByAnOldResponse = !leader.drain().reads().isEmpty();
    leader.step(holds(3, 1, 1));

    assertThat(asked.messages())
        .hasSize(2)
        .allSatisfy(message -> assertThat(((AppendRequest) message).round()).isEqualTo(1));
    assertThat(asked.reads()).isEmpty();
    assertThat(confirmedByAnOldResponse).isFalse();
    assertThat(leader.drain().reads()).containsExactly(new ReadReady(77, 1));
  }

  /** Until then, the leader may not know what earlier leaders have committed. */
  @Test
  void newLeaderRespondsAfterItsFirstCommit() {
    RaftCore leader = Cores.leader(3, Cores.stored(0, ""));

    leader.readIndex(77);
    leader.drain();
    leader.step(holds(2, 0, 0));
    boolean early = !leader.drain().reads().isEmpty();
    leader.step(holds(2, 1, 0));
    leader.drain();
    leader.step(holds(2, 1, 1));

    assertThat(early).isFalse();
    assertThat(leader.drain().reads()).containsExactly(new ReadReady(77, 1));
  }

  @Test
  void followerAsksItsLeader() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(1, "1"));
    follower.step(new AppendRequest(1, 2, 1, 1, 1, java.util.List.of(), 1, 0));
    follower.drain();

    follower.readIndex(77);
    ReadIndexRequest request = (ReadIndexRequest) follower.drain().messages().get(0);
    follower.step(new ReadIndexResponse(1, 2, 1, request.batch() + 1, 5));
    follower.step(new ReadIndexResponse(1, 2, 1, request.batch(), 9));

    assertThat(follower.drain().reads()).containsExactly(new ReadReady(77, 9));
  }

  @Test
  void leaderRespondsToFollowers() {
    RaftCore leader = Cores.leader(3, StoredState.empty());
    leader.step(holds(2, 1, 0));

    leader.step(new ReadIndexRequest(3, 1, 1, 42));
    leader.drain();
    leader.step(holds(2, 1, 1));

    assertThat(leader.drain().messages()).contains(new ReadIndexResponse(1, 3, 1, 42, 1));
  }

  @Test
  void readWithoutALeaderIsRejected() {
    RaftCore follower = Cores.follower(2, 3, StoredState.empty());

    follower.readIndex(77);

    assertThat(follower.drain().reads()).containsExactly(new ReadReady(77, ReadReady.REJECTED));
    assertThat(new ReadReady(77, ReadReady.REJECTED).isConfirmed()).isFalse();
  }

  @Test
  void memberThatDoesNotLeadRejectsTheReadsOfOthers() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(1, "1"));

    follower.step(new ReadIndexRequest(3, 2, 1, 42));

    assertThat(follower.drain().messages())
        .containsExactly(new ReadIndexResponse(2, 3, 1, 42, ReadReady.REJECTED));
  }

  @Test
  void readsEndWithTheTermInWhichTheyBegan() {
    RaftCore leader = Cores.leader(3, StoredState.empty());
    leader.step(holds(2, 1, 0));
    leader.readIndex(1);
    leader.drain();
    leader.readIndex(2);

    leader.step(new AppendResponse(3, 1, 2, false, 0, 0, 0, 0));

    assertThat(leader.drain().reads())
        .containsExactlyInAnyOrder(
            new ReadReady(1, ReadReady.REJECTED), new ReadReady(2, ReadReady.REJECTED));
  }

  @Test
  void followerTimesOutALostReadIndexRequest() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    RaftCore follower = cluster.core(2);
    follower.readIndex(77);
    follower.drain();

    for (int tick = 0; tick <= 31; tick++) {
      follower.tick();
      follower.step(new AppendRequest(1, 2, 1, 1, 1, java.util.List.of(), 1, 0));
    }

    assertThat(follower.drain().reads()).containsExactly(new ReadReady(77, ReadReady.REJECTED));
  }
}
