package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.SnapshotRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries that have left the heap are read from the disk, while the log may change. */
class LogReadTest {
  /** Returns a follower that has committed four entries of term 1, of which none is on its heap. */
  private static RaftCore replayingFollower() {
    RaftCore follower = Cores.follower(2, 3, new StoredState(1, 0, 0, 0, Cores.log("1"), 6));
    follower.limitHeap(1_000);
    follower.step(new AppendRequest(1, 2, 1, 4, 1, List.of(), 4, 0));
    return follower;
  }

  private static LogRead onlyRead(RaftCore core) {
    List<LogRead> reads = core.drain().logReads();
    assertThat(reads).hasSize(1);
    return reads.get(0);
  }

  /** Returns a leader that has found out that member 2 has the first of its evicted entries. */
  private static RaftCore leaderOfALaggingFollower() {
    RaftCore leader = Cores.leader(3, Cores.stored(1, "1111"));
    leader.limitHeap(0);
    leader.step(new AppendResponse(2, 1, 2, true, 1, 0, 0, 0));
    return leader;
  }

  @Test
  void onlyDurableEntriesLeaveTheHeap() {
    RaftCore leader = Cores.leader(3, Cores.stored(1, "1111"));
    leader.propose(new byte[100]);

    leader.limitHeap(0);

    assertThat(leader.heapBytes()).isEqualTo(new Entry(6, 2, new byte[100]).heapBytes());
    assertThat(leader.termAt(4)).isEqualTo(1);
    assertThat(leader.termAt(5)).isEqualTo(2);
  }

  @Test
  void replayReadsOnlyCommittedEntries() {
    RaftCore follower = replayingFollower();

    LogRead read = onlyRead(follower);
    follower.onRead(read, Cores.log("1111"));

    assertThat(read.lastIndex()).isEqualTo(4);
    assertThat(follower.drain().committed()).startsWith(Cores.entry(1, 1));
  }

  @Test
  void entriesThatASnapshotHasReplacedDuringTheirReadAreNotApplied() {
    RaftCore follower = replayingFollower();
    LogRead read = onlyRead(follower);

    follower.step(new SnapshotRequest(1, 2, 2, 9, 2, Cores.voters(3)));
    follower.onRead(read, Cores.log("1111"));

    assertThat(follower.drain().committed()).isEmpty();
    assertThat(follower.onReadFailed(read)).isFalse();
  }

  @Test
  void entryOfAnotherTermIsNeverUsed() {
    RaftCore follower = replayingFollower();
    LogRead read = onlyRead(follower);

    assertThatThrownBy(() -> follower.onRead(read, Cores.log("1122")))
        .hasMessageMatching("the disk returns entry 3/2 .*, but its term is 1");
  }

  @Test
  void entriesThatALaterLeaderHasReplacedDuringTheirReadAreNotSent() {
    RaftCore leader = leaderOfALaggingFollower();
    LogRead read = onlyRead(leader);
    leader.step(new AppendRequest(3, 1, 3, 1, 1, List.of(Cores.entry(2, 3)), 0, 0));
    Cores.persist(leader);
    Cores.tickUntil(leader, Role.PRE_CANDIDATE);
    Cores.respond(leader, true);
    Cores.persist(leader);
    Cores.respond(leader, false);
    Cores.persist(leader);
    leader.limitHeap(0);
    leader.step(new AppendResponse(2, 1, 4, true, 1, 0, 0, 0));
    assertThat(onlyRead(leader).firstIndex()).isEqualTo(read.firstIndex());

    leader.onRead(read, Cores.log("1111").subList(1, 4));

    assertThat(leader.drain().messages()).isEmpty();
  }

  @Test
  void failedReadForAFollowerIsRepeatedAfterAHeartbeat() {
    RaftCore leader = leaderOfALaggingFollower();
    LogRead read = onlyRead(leader);

    assertThat(leader.onReadFailed(read)).isTrue();

    assertThat(leader.drain().logReads()).isEmpty();
    for (int ticks = 0; ticks < CoreOptions.of(1).heartbeatTicks(); ticks++) {
      leader.tick();
    }
    assertThat(onlyRead(leader).firstIndex()).isEqualTo(2);
  }
}
