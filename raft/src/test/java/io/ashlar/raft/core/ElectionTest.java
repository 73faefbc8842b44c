package io.ashlar.raft.core;

import static io.ashlar.raft.protocol.VoteDecision.GRANTED;
import static io.ashlar.raft.protocol.VoteDecision.HAS_LEADER;
import static io.ashlar.raft.protocol.VoteDecision.NEWER_LOG;
import static io.ashlar.raft.protocol.VoteDecision.OLD_TERM;
import static io.ashlar.raft.protocol.VoteDecision.VOTED_FOR_OTHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.VoteRequest;
import io.ashlar.raft.protocol.VoteResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How members choose a leader: paper, sections 5.2 and 5.4.1; thesis, sections 4.2.3 and 9.6. */
class ElectionTest {
  @Test
  void memberWithoutALeaderStartsWithAPreVote() {
    RaftCore member = Cores.follower(1, 3, StoredState.empty());

    Cores.tickUntil(member, Role.PRE_CANDIDATE);

    assertThat(member.term()).isZero();
    Output output = member.drain();
    assertThat(output.persist()).isNull();
    assertThat(output.messages())
        .containsExactly(
            new VoteRequest(1, 2, 1, 0, 0, true, false),
            new VoteRequest(1, 3, 1, 0, 0, true, false));
  }

  @Test
  void memberBeginsANewTermOnceAMajorityWouldVoteForIt() {
    RaftCore member = Cores.follower(1, 3, StoredState.empty());
    Cores.tickUntil(member, Role.PRE_CANDIDATE);
    member.drain();

    member.step(new VoteResponse(2, 1, 1, GRANTED, true));

    assertThat(member.role()).isEqualTo(Role.CANDIDATE);
    assertThat(member.drain().persist()).isEqualTo(new Persist(1, 1, 1, null, List.of()));
  }

  @Test
  void memberWithAMajorityOfVotesLeads() {
    CoreCluster cluster = CoreCluster.of(3);

    cluster.elect(2);

    assertThat(List.of(cluster.core(1).leader(), cluster.core(3).leader())).containsOnly(2);
    assertThat(cluster.core(1).term()).isEqualTo(1);
  }

  /** Otherwise they would stand for election together, again and again. */
  @Test
  void electionTimeoutsDifferBetweenMembers() {
    Set<Integer> waits = new HashSet<>();
    for (int self = 1; self <= 3; self++) {
      RaftCore member =
          new RaftCore(CoreOptions.of(self), Cores.voters(3), StoredState.empty(), new Random(7));
      int ticks = 0;
      for (; member.role() == Role.FOLLOWER; ticks++) {
        member.tick();
      }
      waits.add(ticks);
    }

    assertThat(waits).hasSize(3);
  }

  @Test
  void membersThatStartTogetherSoonHaveALeader() {
    CoreCluster cluster = CoreCluster.of(3);

    cluster.tick(100);

    assertThat(cluster.core(1).leader()).isNotZero();
  }

  @Test
  void aClusterOfOneLeadsItself() {
    CoreCluster cluster = CoreCluster.of(1);

    cluster.elect(1);
    cluster.propose(1, "alone");

    assertThat(cluster.core(1).commitIndex()).isEqualTo(2);
  }

  @Test
  void memberVotesForOneCandidateInATerm() {
    RaftCore voter = Cores.follower(3, 3, StoredState.empty());

    voter.step(new VoteRequest(1, 3, 1, 0, 0, false, false));
    voter.step(new VoteRequest(2, 3, 1, 0, 0, false, false));
    voter.step(new VoteRequest(1, 3, 1, 0, 0, false, false));

    assertThat(voter.drain().messagesAfterPersist())
        .containsExactly(
            new VoteResponse(3, 1, 1, GRANTED, false),
            new VoteResponse(3, 2, 1, VOTED_FOR_OTHER, false),
            new VoteResponse(3, 1, 1, GRANTED, false));
  }

  @Test
  void memberKnowsItsVoteAfterARestart() {
    RaftCore voter = Cores.follower(3, 3, new StoredState(1, 2, 0, 0, List.of()));

    voter.step(new VoteRequest(1, 3, 1, 0, 0, false, false));

    assertThat(voter.drain().messages())
        .containsExactly(new VoteResponse(3, 1, 1, VOTED_FOR_OTHER, false));
  }

  @Test
  void memberRejectsACandidateWithAnOlderLog() {
    RaftCore voter = Cores.follower(3, 3, Cores.stored(2, "112"));

    voter.step(new VoteRequest(1, 3, 3, 9, 1, true, false));
    voter.step(new VoteRequest(1, 3, 3, 2, 2, true, false));
    voter.step(new VoteRequest(1, 3, 3, 3, 2, true, false));

    assertThat(voter.drain().messages())
        .extracting(response -> ((VoteResponse) response).decision())
        .containsExactly(NEWER_LOG, NEWER_LOG, GRANTED);
  }

  @Test
  void logIndexesMayExceedTheIntRange() {
    long last = Integer.MAX_VALUE;
    RaftCore voter = Cores.follower(3, 3, new StoredState(last, 0, last, last, List.of()));

    voter.step(new VoteRequest(1, 3, last + 1, last + 1, last, false, false));

    assertThat(voter.drain().messagesAfterPersist())
        .containsExactly(new VoteResponse(3, 1, last + 1, GRANTED, false));
  }

  @Test
  void memberThatHearsALeaderIgnoresCandidates() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    RaftCore follower = cluster.core(2);

    follower.step(new VoteRequest(3, 2, 7, 1, 1, false, false));

    assertThat(follower.drain().messages())
        .containsExactly(new VoteResponse(2, 3, 1, HAS_LEADER, false));
    assertThat(follower.term()).isEqualTo(1);
  }

  /** Otherwise neither could ever win: one has the newer term, the other the longer log. */
  @Test
  void candidateLearnsANewerTermFromARejection() {
    CoreCluster cluster =
        CoreCluster.of(Cores.stored(1, "111"), Cores.stored(5, "11"), StoredState.empty());
    cluster.isolate(3);

    cluster.elect(1);

    assertThat(cluster.core(1).term()).isEqualTo(6);
  }

  @Test
  void rejectionsAndResponsesFromOtherTermsDoNotCountAsVotes() {
    RaftCore member = Cores.follower(1, 5, Cores.stored(4, "1"));
    Cores.tickUntil(member, Role.PRE_CANDIDATE);

    member.step(new VoteResponse(2, 1, 4, OLD_TERM, true));
    member.step(new VoteResponse(3, 1, 4, GRANTED, true));
    member.step(new VoteResponse(4, 1, 5, GRANTED, false));
    member.step(new VoteResponse(5, 1, 5, GRANTED, true));
    member.step(new VoteResponse(5, 1, 5, GRANTED, true));

    assertThat(member.role()).isEqualTo(Role.PRE_CANDIDATE);
    assertThat(member.status().peers())
        .extracting(MemberStatus::lastDecision)
        .containsExactly(OLD_TERM, null, null, GRANTED);
  }

  @Test
  void memberBehindABrokenLinkDoesNotDisturbTheOthers() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    cluster.isolate(3);
    cluster.tick(500);

    cluster.heal();
    cluster.tick(50);

    assertThat(cluster.core(1).role()).isEqualTo(Role.LEADER);
    assertThat(cluster.core(3).leader()).isEqualTo(1);
    assertThat(cluster.core(3).term()).isEqualTo(1);
  }

  @Test
  void leaderWithoutAMajorityStepsDown() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);

    cluster.isolate(1);
    cluster.tick(100);

    assertThat(cluster.core(1).role()).isNotEqualTo(Role.LEADER);
    assertThat(cluster.core(2).leader()).isNotZero().isEqualTo(cluster.core(3).leader());
  }

  @Test
  void leaderWhoseDiskHangsStepsDown() {
    RaftCore leader = Cores.leader(3, StoredState.empty());
    leader.propose(new byte[1]);
    leader.drain();

    for (int tick = 0; tick <= 100; tick++) {
      leader.tick();
      leader.step(new AppendResponse(2, 1, 1, true, 1, 0, 0, 0));
    }

    assertThat(leader.role()).isEqualTo(Role.FOLLOWER);
    assertThat(leader.drain().roleChanges().get(0).reason())
        .isEqualTo("its disk has not finished a write for 100 ticks");
  }

  @Test
  void memberWhoseDiskHangsDoesNotStandForElection() {
    RaftCore member = Cores.follower(1, 3, StoredState.empty());
    member.step(new VoteRequest(2, 1, 1, 0, 0, false, false));
    member.drain();

    for (int tick = 0; tick <= 130; tick++) {
      member.tick();
    }
    for (int tick = 0; tick <= 100; tick++) {
      member.tick();
      assertThat(member.role()).isEqualTo(Role.FOLLOWER);
    }
  }

  @Test
  void followersThatLoseTheirConnectionToTheLeaderElectAnotherOneSoon() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    cluster.isolate(1);

    cluster.core(2).reportUnreachable(1);
    cluster.core(3).reportUnreachable(1);
    cluster.tick(6);

    assertThat(cluster.core(2).term()).isEqualTo(2);
  }

  /** Otherwise they would often vote for themselves in the same moment. */
  @Test
  void followersStaggerTheirCampaignsAfterLosingTheLeader() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);

    for (int follower = 2; follower <= 3; follower++) {
      cluster.core(follower).reportUnreachable(1);
      cluster.core(follower).tick();
    }

    assertThat(cluster.core(2).role()).isEqualTo(Role.PRE_CANDIDATE);
    assertThat(cluster.core(3).role()).isEqualTo(Role.FOLLOWER);
  }

  /** Otherwise both would begin the next term, vote for themselves and wait for a timeout. */
  @Test
  void onlyOneOfTwoSimultaneousPreCandidatesRequestsVotes() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    cluster.isolate(1);
    for (int follower = 2; follower <= 3; follower++) {
      cluster.core(follower).reportUnreachable(1);
      Cores.tickUntil(cluster.core(follower), Role.PRE_CANDIDATE);
    }

    cluster.tick(1);

    assertThat(cluster.core(2).role()).isEqualTo(Role.LEADER);
    assertThat(cluster.core(3).leader()).isEqualTo(2);
    assertThat(cluster.core(3).term()).isEqualTo(2);
  }

  @Test
  void memberThatGrantsAPreVoteDelaysItsOwnCampaign() {
    CoreCluster cluster = CoreCluster.of(3);
    cluster.elect(1);
    RaftCore member = cluster.core(3);
    member.reportUnreachable(1);

    member.step(new VoteRequest(2, 3, 2, 1, 1, true, false));

    for (int tick = 1; tick < 7; tick++) {
      member.tick();
      assertThat(member.role()).as("after %s ticks", tick).isEqualTo(Role.FOLLOWER);
    }
    member.tick();
    assertThat(member.role()).isEqualTo(Role.PRE_CANDIDATE);
  }

  /** It asked too early: the other one still heard the leader then. */
  @Test
  void preVoteFromARivalWithAnOlderLogTriggersANewPreVote() {
    RaftCore member = Cores.follower(1, 3, Cores.stored(1, "11"));
    Cores.tickUntil(member, Role.PRE_CANDIDATE);
    member.step(new VoteResponse(2, 1, 1, HAS_LEADER, true));
    member.drain();

    member.step(new VoteRequest(2, 1, 2, 1, 1, true, false));
    member.tick();

    assertThat(member.drain().messages())
        .containsExactly(
            new VoteResponse(1, 2, 1, NEWER_LOG, true),
            new VoteRequest(1, 2, 2, 2, 1, true, false),
            new VoteRequest(1, 3, 2, 2, 1, true, false));
  }

  @Test
  void rejectedCandidateDoesNotRestartTheTimer() {
    RaftCore member = Cores.follower(1, 3, Cores.stored(1, "11"));
    int ticks = 0;

    for (; member.role() == Role.FOLLOWER && ticks < 100; ticks++) {
      member.step(new VoteRequest(2, 1, 1, 1, 1, false, false));
      member.tick();
    }

    assertThat(ticks).isBetween(15, 30);
  }

  @Test
  void twoLeadersInOneTermAreReportedBecauseAVoteWasLost() {
    RaftCore follower = Cores.follower(3, 3, StoredState.empty());
    follower.step(new AppendRequest(1, 3, 1, 0, 0, List.of(), 0, 0));

    assertThatThrownBy(() -> follower.step(new AppendRequest(2, 3, 1, 0, 0, List.of(), 0, 0)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("members 1 and 2 both lead term 1: a member has lost its vote");
  }

  @Test
  void misaddressedMessagesAreRejected() {
    RaftCore member = Cores.follower(1, 3, StoredState.empty());

    assertThatThrownBy(() -> member.step(new VoteRequest(1, 1, 1, 0, 0, true, false)))
        .hasMessage("member 1 is not another member");
    assertThatThrownBy(() -> member.step(new VoteRequest(2, 3, 1, 0, 0, true, false)))
        .hasMessageEndingWith("is not for member 1");
  }
}
