package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.SnapshotRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How snapshots replace entries: paper, section 7. */
class SnapshotTest {
  @Test
  void followerThatNeedsCompactedEntriesReceivesTheSnapshot() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    cluster.isolate(3);
    for (int i = 0; i < 200; i++) {
      cluster.propose(1, "command " + i);
      cluster.deliver();
    }
    cluster.core(1).compact(150);

    cluster.heal();
    cluster.tick(50);

    assertThat(cluster.core(3).commitIndex()).isEqualTo(201);
    assertThat(cluster.applied(3)).hasSize(51).isEqualTo(cluster.applied(1).subList(150, 201));
  }

  @Test
  void snapshotReplacesALogThatDiffers() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(2, "1122"));

    follower.step(new SnapshotRequest(1, 2, 3, 3, 3, Cores.voters(3)));

    Output output = follower.drain();
    assertThat(output.persist()).isEqualTo(new Persist(1, 3, 0, new SnapshotMark(3, 3), List.of()));
    assertThat(output.messagesAfterPersist())
        .containsExactly(new AppendResponse(2, 1, 3, true, 3, 0, 0, 0));
    assertThat(follower.lastIndex()).isEqualTo(3);
  }

  @Test
  void lateSnapshotDoesNotReplaceANewerOne() {
    RaftCore follower = Cores.follower(2, 3, new StoredState(1, 0, 5, 1, List.of()));

    follower.step(new SnapshotRequest(1, 2, 1, 3, 1, Cores.voters(3)));

    assertThat(follower.drain().persist()).isNull();
    assertThat(follower.lastIndex()).isEqualTo(5);
  }

  @Test
  void snapshotKeepsEntriesThatFollowIt() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(1, "1111"));

    follower.step(new SnapshotRequest(1, 2, 1, 2, 1, Cores.voters(3)));

    assertThat(follower.lastIndex()).isEqualTo(4);
    assertThat(follower.drain().committed()).isEqualTo(Cores.log("11"));
  }

  @Test
  void snapshotOlderThanTheLocalSnapshotIsIgnored() {
    RaftCore follower = Cores.follower(2, 3, new StoredState(1, 0, 5, 1, List.of()));

    follower.step(new SnapshotRequest(1, 2, 1, 2, 1, Cores.voters(3)));

    assertThat(follower.lastIndex()).isEqualTo(5);
  }

  @Test
  void snapshotOlderThanTheCommitIndexChangesNothing() {
    RaftCore follower = Cores.follower(2, 3, StoredState.empty());
    follower.step(new AppendRequest(1, 2, 1, 0, 0, Cores.log("111"), 3, 0));

    follower.step(new SnapshotRequest(1, 2, 1, 2, 1, Cores.voters(3)));

    assertThat(follower.commitIndex()).isEqualTo(3);
    assertThat(follower.drain().persist().snapshot()).isNull();
  }

  /** It still knows what it has sent as a leader, but these entries are gone. */
  @Test
  void formerLeaderCanCompactItsLog() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    cluster.tick(10);
    cluster.isolate(1);
    for (int i = 0; i < 10; i++) {
      cluster.propose(1, "lost " + i);
    }
    cluster.deliver();
    cluster.elect(2);
    cluster.heal();
    cluster.tick(10);

    cluster.core(1).compact(2);

    assertThat(cluster.core(1).lastIndex()).isEqualTo(2);
  }

  @Test
  void memberStartsFromItsSnapshot() {
    StoredState stored = new StoredState(4, 0, 10, 3, List.of(Cores.entry(11, 4)));
    RaftCore follower = Cores.follower(2, 3, stored);

    follower.step(new AppendRequest(1, 2, 4, 3, 1, Cores.log("1111").subList(3, 4), 11, 0));
    follower.step(new AppendRequest(1, 2, 4, 11, 4, List.of(), 11, 0));

    assertThat(follower.drain().committed()).containsExactly(Cores.entry(11, 4));
  }

  @Test
  void onlyAppliedEntriesCanBeCompacted() {
    RaftCore leader = Cores.leader(3, StoredState.empty());

    assertThatThrownBy(() -> leader.compact(1)).hasMessage("index=1, but only 0 is applied");
  }
}
