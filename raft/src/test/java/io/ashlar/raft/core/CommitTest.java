package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When an entry is committed, and when it may be applied: paper, sections 5.3 and 5.4.2. */
class CommitTest {
  private static AppendResponse holds(int member, long term, long index) {
    return new AppendResponse(member, 1, term, true, index, 0, 0, 0);
  }

  @Test
  void entryIsCommittedWhenAMajorityOfDisksHoldsIt() {
    RaftCore leader = Cores.leader(5, StoredState.empty());
    long index = leader.propose(new byte[1]);
    Output written = leader.drain();

    leader.step(holds(2, 1, index));
    leader.step(holds(3, 1, index));
    long beforeItsOwnDisk = leader.commitIndex();
    leader.onPersisted(written.persist().number());

    assertThat(beforeItsOwnDisk).isEqualTo(index - 1);
    assertThat(leader.commitIndex()).isEqualTo(index);
    assertThat(leader.drain().committed()).extracting(Entry::index).containsExactly(1L, 2L);
  }

  /** Without its own disk, a leader still commits what enough others hold. */
  @Test
  void commitDoesNotRequireTheLeadersDisk() {
    RaftCore leader = Cores.leader(3, StoredState.empty());
    long index = leader.propose(new byte[1]);
    leader.drain();

    leader.step(holds(2, 1, index));
    leader.step(holds(3, 1, index));

    assertThat(leader.commitIndex()).isEqualTo(index);
    assertThat(leader.drain().committed()).extracting(Entry::index).containsExactly(1L);
  }

  /** Figure 8 of the paper: in (c), entry 2 of term 2 is on a majority and can still vanish. */
  @Test
  void entryOfAnOlderTermIsNotCommittedByCounting() {
    RaftCore leader = Cores.leader(5, Cores.stored(3, "12"));

    leader.step(holds(2, 4, 2));
    leader.step(holds(3, 4, 2));
    long afterOldEntry = leader.commitIndex();
    leader.step(holds(2, 4, 3));
    leader.step(holds(3, 4, 3));

    assertThat(afterOldEntry).isZero();
    assertThat(leader.commitIndex()).isEqualTo(3);
  }

  /** The follower may have replaced these entries since, on behalf of another leader. */
  @Test
  void responseFromAnOlderTermIsIgnored() {
    RaftCore leader = Cores.leader(3, Cores.stored(3, "1"));

    leader.step(holds(2, 3, 2));

    assertThat(leader.commitIndex()).isZero();
  }

  @Test
  void followerCommitsNoFurtherThanTheEntriesOfTheRequest() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(1, "111"));

    follower.step(new AppendRequest(1, 2, 2, 1, 1, List.of(), 3, 0));

    assertThat(follower.commitIndex()).isEqualTo(1);
  }

  @Test
  void followerAppliesOnlyLocallyDurableEntries() {
    RaftCore follower = Cores.follower(2, 3, StoredState.empty());
    follower.step(new AppendRequest(1, 2, 1, 0, 0, Cores.log("11"), 2, 0));
    Output output = follower.drain();

    follower.onPersisted(output.persist().number());

    assertThat(output.committed()).isEmpty();
    assertThat(follower.drain().committed()).isEqualTo(Cores.log("11"));
  }

  @Test
  void leaderRejectsProposalsWhileTheStateMachineIsFarBehind() {
    CoreOptions options = CoreOptions.of(1).withMaxUncommittedBytes(1_000);
    RaftCore leader = Cores.leader(options, StoredState.empty());
    long accepted = leader.propose(new byte[900]);

    long rejected = leader.propose(new byte[900]);
    Cores.persist(leader);
    leader.step(holds(2, 1, accepted));
    leader.onApplied(accepted);

    assertThat(rejected).isEqualTo(RaftCore.OVERLOADED);
    assertThat(leader.propose(new byte[5_000])).isEqualTo(accepted + 1);
  }

  @Test
  void onlyALeaderTakesProposals() {
    RaftCore follower = Cores.follower(1, 3, StoredState.empty());

    assertThat(follower.propose(new byte[1])).isEqualTo(RaftCore.NOT_LEADER);
  }
}
