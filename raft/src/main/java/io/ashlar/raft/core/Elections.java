package io.ashlar.raft.core;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.VoteDecision;
import io.ashlar.raft.protocol.VoteRequest;
import io.ashlar.raft.protocol.VoteResponse;
import org.jspecify.annotations.Nullable;

/**
 * How members choose a leader (paper, section 5.2; thesis, chapter 3).
 *
 * <p>A member whose election timer expires first holds a pre-vote, which asks whether it would win
 * (thesis, section 9.6). Only if a majority grants the pre-vote does it begin a new term, vote for
 * itself and ask for real votes. So a member behind a broken link raises no terms, and cannot
 * depose a leader when it comes back.
 *
 * <p>Split brain within one term is impossible, because a majority must vote, each member votes
 * once in a term, and its disk remembers the vote.
 */
final class Elections {
  private enum Campaign {
    PRE_VOTE,
    ELECTION,
    TRANSFER
  }

  private final MemberState state;
  private final VoteTracker votes = new VoteTracker();
  private final Runnable onElected;
  private boolean isEligible = true;

  Elections(MemberState state, Runnable onElected) {
    this.state = state;
    this.onElected = onElected;
  }

  void setEligible(boolean eligible) {
    isEligible = eligible;
  }

  /** Returns how a member responded to the last candidacy, null if it did not. */
  @Nullable VoteDecision decision(int member) {
    return votes.decision(member);
  }

  /** Counts a tick; a member without a leader may stand for election. */
  void tick() {
    boolean diskHangs = state.disk.waitingTicks(state.now()) > state.options.maxDiskTicks();
    // The time for an election begins when this member's own vote is durable.
    if (!state.disk.isStateDurable() && !diskHangs) {
      return;
    }
    state.timer.tick();
    if (!state.timer.hasExpired()) {
      return;
    }
    String reason = "no leader for " + state.timer.elapsed() + " ticks";
    if (diskHangs || !isEligible || !state.mayCampaign()) {
      state.becomeFollower(
          state.term(), NO_MEMBER, diskHangs ? reason + ", but this member's disk hangs" : reason);
      state.timer.restart();
      return;
    }
    votes.begin();
    state.becomePreCandidate(reason);
    countVote(state.self(), VoteDecision.GRANTED);
    if (state.role() == Role.PRE_CANDIDATE) {
      requestVotes(Campaign.PRE_VOTE);
    }
  }

  /** Starts an election without a pre-vote, because the leader has requested it. */
  void onTimeoutNow() {
    if (isEligible && state.mayCampaign() && !state.isLeader()) {
      votes.begin();
      state.becomeCandidate("the leader hands over");
      requestVotes(Campaign.TRANSFER);
    }
  }

  private void requestVotes(Campaign campaign) {
    boolean preVote = campaign == Campaign.PRE_VOTE;
    boolean isTransfer = campaign == Campaign.TRANSFER;
    long term = preVote ? state.term() + 1 : state.term();
    long lastIndex = state.log.lastIndex();
    long lastTerm = state.log.lastTerm();
    for (Member member : state.membership().members()) {
      if (member.isVoter() && member.id() != state.self()) {
        Message request =
            new VoteRequest(
                state.self(), member.id(), term, lastIndex, lastTerm, preVote, isTransfer);
        state.send(request);
      }
    }
  }

  /** Counts this member's vote for itself, once that vote is durable. */
  void onStateDurable() {
    if (state.role() == Role.CANDIDATE) {
      countVote(state.self(), VoteDecision.GRANTED);
    }
  }

  private void countVote(int member, VoteDecision decision) {
    votes.record(member, decision);
    if (!votes.isWon(state.membership())) {
      return;
    } else if (state.role() == Role.CANDIDATE) {
      state.becomeLeader("a majority voted for it");
      onElected.run();
    } else {
      votes.begin();
      state.becomeCandidate("a majority would vote for it");
      requestVotes(Campaign.ELECTION);
    }
  }

  /** Responds to a candidate. */
  void onRequest(VoteRequest request) {
    if (!request.preVote() && request.term() > state.term() && !protectsLeader(request)) {
      state.becomeFollower(
          request.term(),
          NO_MEMBER,
          "member " + request.from() + " stands for election in a newer term");
    }
    VoteDecision decision = decide(request);
    boolean granted = decision == VoteDecision.GRANTED;
    if (request.preVote()) {
      avoidSplitVote(request, decision);
    } else if (granted) {
      state.voteFor(request.from());
    }
    // A rejection carries this member's own term, also in a pre-vote. Without it, a candidate with
    // a longer log and an older term would never learn why it cannot win.
    long term = granted ? request.term() : state.term();
    state.send(new VoteResponse(state.self(), request.from(), term, decision, request.preVote()));
  }

  /**
   * Decides whether this member or a rival stands for election first. Members that lose their
   * leader at the same time would otherwise grant each other's pre-votes, begin the next term
   * together and each vote for itself. Then all of them would wait for a whole timeout.
   */
  private void avoidSplitVote(VoteRequest rival, VoteDecision decision) {
    if (decision == VoteDecision.GRANTED) {
      state.timer.delay();
      giveWay(rival);
    } else if (decision == VoteDecision.NEWER_LOG && state.role() != Role.CANDIDATE) {
      state.timer.expireSoon(); // This member is more likely to win.
    }
  }

  /**
   * Abandons this member's pre-vote if a rival holds one at the same time. The member with the
   * older log stops, or the one with the greater id if the logs are equal.
   */
  private void giveWay(VoteRequest rival) {
    boolean hasEqualLog =
        rival.lastIndex() == state.log.lastIndex() && rival.lastTerm() == state.log.lastTerm();
    if (state.role() == Role.PRE_CANDIDATE && (!hasEqualLog || rival.from() < state.self())) {
      state.becomeFollower(state.term(), NO_MEMBER, "member " + rival.from() + " goes first");
    }
  }

  /** Keeps members that were removed or cut off from deposing a leader (thesis, section 4.2.3). */
  private boolean protectsLeader(VoteRequest request) {
    return state.hearsLeader() && !request.isTransfer();
  }

  private VoteDecision decide(VoteRequest request) {
    if (request.term() < state.term()) {
      return VoteDecision.OLD_TERM;
    } else if (protectsLeader(request)) {
      return VoteDecision.HAS_LEADER;
    } else if (request.term() == state.term()
        && state.vote() != NO_MEMBER
        && state.vote() != request.from()) {
      return VoteDecision.VOTED_FOR_OTHER;
    }
    return isUpToDate(request) ? VoteDecision.GRANTED : VoteDecision.NEWER_LOG;
  }

  /**
   * Returns whether a candidate's log is at least as new as this member's (paper, section 5.4.1). A
   * committed entry is in the logs of a majority, so a candidate without it finds no majority.
   */
  private boolean isUpToDate(VoteRequest request) {
    long lastTerm = state.log.lastTerm();
    return request.lastTerm() > lastTerm
        || (request.lastTerm() == lastTerm && request.lastIndex() >= state.log.lastIndex());
  }

  /** Counts a response only if it belongs to this member's current pre-vote or election. */
  void onResponse(VoteResponse response) {
    if (!response.granted()) {
      if (response.term() > state.term()) {
        state.becomeFollower(
            response.term(), NO_MEMBER, "member " + response.from() + " knows a newer term");
      }
      votes.record(response.from(), response.decision());
    } else if (response.preVote()
        ? state.role() == Role.PRE_CANDIDATE && response.term() == state.term() + 1
        : state.role() == Role.CANDIDATE && response.term() == state.term()) {
      countVote(response.from(), VoteDecision.GRANTED);
    }
  }
}
