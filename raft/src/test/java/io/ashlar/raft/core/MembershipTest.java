package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.SnapshotRequest;
import io.ashlar.raft.protocol.TimeoutNow;
import io.ashlar.raft.protocol.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Joint consensus and the transfer of leadership. Member 1 leads term 1. */
class MembershipTest {
  /** Returns a leader whose first entry is committed. */
  private static RaftCore leader(String members) {
    RaftCore core = Cores.leader(CoreOptions.of(1), Cores.membership(members), StoredState.empty());
    acknowledge(core, 2, 3);
    return core;
  }

  private static void acknowledge(RaftCore leader, int... members) {
    Cores.persist(leader);
    long index = leader.lastIndex();
    for (int member : members) {
      leader.step(new AppendResponse(member, 1, leader.term(), true, index, 0, 0, 0));
    }
  }

  private static Entry entry(long index, String members) {
    return new Entry(index, 1, Entry.Type.MEMBERSHIP, Cores.membership(members).encode());
  }

  @Test
  void changeWaitsUntilTheLeaderHasCommittedInItsTerm() {
    RaftCore leader = Cores.leader(3, StoredState.empty());

    assertThatThrownBy(() -> leader.changeMembership(Cores.membership("VVVL")))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void oneChangeIsInFlightAtATime() {
    RaftCore leader = leader("VVV");
    leader.changeMembership(Cores.membership("VVVL"));

    assertThat(leader.canChangeMembership()).isFalse();
    acknowledge(leader, 2);
    assertThat(leader.canChangeMembership()).isTrue();
  }

  @Test
  void votersChangeOnlyThroughAJointMembership() {
    RaftCore leader = leader("VVV");

    assertThatThrownBy(() -> leader.changeMembership(Cores.membership("VVVV")))
        .hasMessageContaining("cannot follow");
    assertThatThrownBy(() -> leader.changeMembership(Cores.membership("OOO")))
        .hasMessageContaining("cannot follow");
    assertThatThrownBy(() -> leader.propose(Entry.Type.MEMBERSHIP, new byte[1]))
        .hasMessageContaining("changeMembership");
    assertThatThrownBy(() -> Membership.decode(new byte[1])).hasMessageContaining("malformed");
  }

  @Test
  void jointMembershipNeedsBothMajorities() {
    for (int[] half : new int[][] {{2, 3}, {4, 5}}) {
      RaftCore leader = leader("VVV");
      long joint = leader.changeMembership(Cores.membership("VOOII"));

      acknowledge(leader, half);
      assertThat(leader.commitIndex()).isLessThan(joint);
      acknowledge(leader, 2, 4);

      assertThat(leader.commitIndex()).isEqualTo(joint);
      assertThat(leader.membership()).isEqualTo(Cores.membership("V..VV"));
    }
  }

  @Test
  void learnersCountInNoQuorum() {
    RaftCore leader = leader("VVVLS");
    long index = leader.propose(new byte[1]);

    acknowledge(leader, 4, 5);

    assertThat(leader.commitIndex()).isLessThan(index);
  }

  /** Its directory may be an old copy, with less log than the leader remembers. */
  @Test
  void readdedMemberStartsWithoutAcknowledgedEntries() {
    RaftCore leader = leader("VVV");
    leader.changeMembership(Cores.membership("VVVL"));
    acknowledge(leader, 2, 4);
    leader.changeMembership(Cores.membership("VVV"));
    acknowledge(leader, 2);

    leader.changeMembership(Cores.membership("VVVL"));

    assertThat(leader.status().peers().get(2).matchIndex()).isZero();
  }

  @Test
  void removedLeaderDoesNotCountItselfAndHandsOver() {
    RaftCore leader = leader("VVV");
    leader.changeMembership(Cores.membership("OVV"));
    acknowledge(leader, 2, 3);
    long last = leader.lastIndex();

    acknowledge(leader, 2);
    assertThat(leader.commitIndex()).isLessThan(last);
    acknowledge(leader, 3);
    leader.onApplied(last);

    assertThat(leader.drain().messages()).contains(new TimeoutNow(1, 2, 1));
    assertThat(leader.propose(new byte[1])).isEqualTo(RaftCore.NOT_LEADER);
  }

  @Test
  void removedMemberDoesNotCampaign() {
    RaftCore removed = Cores.follower(3, 3, StoredState.empty());
    removed.step(new AppendRequest(1, 3, 1, 0, 0, List.of(entry(1, "VVO"), entry(2, "VV")), 2, 0));
    Cores.persist(removed);

    for (int tick = 0; tick < 200; tick++) {
      removed.tick();
    }

    assertThat(removed.drain().messages()).noneMatch(VoteRequest.class::isInstance);
  }

  @Test
  void memberWhoseRemovalIsNotCommittedStillCampaigns() {
    RaftCore leaving =
        Cores.follower(3, 3, new StoredState(1, 0, 0, 0, List.of(entry(1, "VVO"), entry(2, "VV"))));

    Cores.tickUntil(leaving, Role.PRE_CANDIDATE);
  }

  @Test
  void truncationRestoresThePreviousMembership() {
    RaftCore follower =
        Cores.follower(2, 3, new StoredState(1, 0, 0, 0, List.of(entry(1, "VVVL"))));

    follower.step(new AppendRequest(3, 2, 2, 0, 0, List.of(Cores.entry(1, 2)), 0, 0));

    assertThat(follower.membership()).isEqualTo(Cores.voters(3));
  }

  @Test
  void snapshotBringsItsMembership() {
    RaftCore follower = Cores.follower(2, 3, StoredState.empty());

    follower.step(new SnapshotRequest(1, 2, 1, 9, 1, Cores.voters(5)));

    assertThat(follower.membership()).isEqualTo(Cores.voters(5));
  }

  @Test
  void transferThatDoesNotFinishIsCancelled() {
    RaftCore leader = leader("VVVL");
    assertThat(leader.tryTransferLeadership(4)).isFalse();
    assertThat(leader.tryTransferLeadership(2)).isTrue();

    for (int tick = 0; tick < 40; tick++) {
      leader.tick();
      acknowledge(leader, 3);
    }

    assertThat(leader.propose(new byte[1])).isPositive();
  }
}
