package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.VoteDecision;
import io.ashlar.raft.protocol.VoteRequest;
import io.ashlar.raft.protocol.VoteResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What a member may say immediately, and what it may say only when its disk holds it: paper,
 * section 5.1 and Figure 2, "updated on stable storage before responding".
 */
class DurabilityTest {
  @Test
  void voteIsSentOnlyAfterItIsPersisted() {
    RaftCore voter = Cores.follower(2, 3, StoredState.empty());

    voter.step(new VoteRequest(1, 2, 1, 0, 0, false, false));

    Output output = voter.drain();
    assertThat(output.persist()).isEqualTo(new Persist(1, 1, 1, null, List.of()));
    assertThat(output.messages()).isEmpty();
    assertThat(output.messagesAfterPersist()).hasSize(1);
  }

  @Test
  void candidateAsksForVotesAfterItsOwnIsWritten() {
    RaftCore candidate = Cores.follower(1, 3, StoredState.empty());
    Cores.tickUntil(candidate, Role.PRE_CANDIDATE);
    Cores.respond(candidate, true);
    candidate.drain();

    Cores.respond(candidate, false);

    // Both others voted for it. Its own vote is missing, but two of three are enough.
    assertThat(candidate.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void ownVoteCountsWhenItIsWritten() {
    RaftCore candidate = Cores.follower(1, 3, StoredState.empty());
    Cores.tickUntil(candidate, Role.PRE_CANDIDATE);
    Cores.respond(candidate, true);
    Output output = candidate.drain();

    candidate.step(new VoteResponse(2, 1, 1, VoteDecision.GRANTED, false));
    Role before = candidate.role();
    candidate.onPersisted(output.persist().number());

    assertThat(output.messages())
        .allSatisfy(message -> assertThat(((VoteRequest) message).preVote()).isTrue());
    assertThat(output.messagesAfterPersist())
        .hasSize(2)
        .allSatisfy(message -> assertThat(((VoteRequest) message).preVote()).isFalse());
    assertThat(before).isEqualTo(Role.CANDIDATE);
    assertThat(candidate.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void followerAcknowledgesEntriesOnceTheyArePersisted() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(1, "1"));
    follower.step(new AppendRequest(1, 2, 1, 1, 1, List.of(Cores.entry(2, 1)), 0, 0));

    Output output = follower.drain();

    assertThat(output.messages()).isEmpty();
    assertThat(output.messagesAfterPersist())
        .containsExactly(new AppendResponse(2, 1, 1, true, 2, 0, 0, 0));
  }

  @Test
  void heartbeatIsAcknowledgedWhileTheDiskWorks() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(1, "1"));
    follower.step(new AppendRequest(1, 2, 1, 1, 1, List.of(Cores.entry(2, 1)), 0, 0));
    follower.drain();

    follower.step(new AppendRequest(1, 2, 1, 2, 1, List.of(), 0, 0));

    assertThat(follower.drain().messages())
        .containsExactly(new AppendResponse(2, 1, 1, true, 1, 0, 0, 0));
  }

  @Test
  void messagesWithANewTermWaitUntilItIsPersisted() {
    RaftCore follower = Cores.follower(2, 3, Cores.stored(1, "1"));

    follower.step(new AppendRequest(1, 2, 2, 1, 1, List.of(), 0, 0));

    Output output = follower.drain();
    assertThat(output.persist()).isEqualTo(new Persist(1, 2, 0, null, List.of()));
    assertThat(output.messages()).isEmpty();
    assertThat(output.messagesAfterPersist()).hasSize(1);
  }

  /** The ABA problem: entry 2 of term 1 is written, replaced, and comes back. */
  @Test
  void completedWriteDoesNotAcknowledgeOverwrittenEntries() {
    RaftCore follower = Cores.follower(2, 5, StoredState.empty());
    follower.step(new AppendRequest(1, 2, 1, 0, 0, Cores.log("11"), 0, 0));
    long first = follower.drain().persist().number();
    follower.step(new AppendRequest(3, 2, 2, 1, 1, List.of(Cores.entry(2, 2)), 0, 0));
    follower.drain();
    follower.step(new AppendRequest(4, 2, 3, 1, 1, List.of(Cores.entry(2, 1)), 0, 0));
    long last = follower.drain().persist().number();

    follower.onPersisted(first);
    long afterFirst = follower.status().durableIndex();
    follower.onPersisted(last);

    assertThat(afterFirst).isEqualTo(1);
    assertThat(follower.status().durableIndex()).isEqualTo(2);
  }

  @Test
  void outputNeverChangesAfterwards() {
    RaftCore voter = Cores.follower(2, 3, StoredState.empty());
    Output before = voter.drain();

    voter.step(new VoteRequest(1, 2, 1, 0, 0, false, false));
    voter.drain();

    assertThat(before)
        .isEqualTo(
            new Output(null, List.of(), List.of(), List.of(), List.of(), List.of(), List.of()));
  }

  @Test
  void writeThatNeverBeganCannotFinish() {
    RaftCore follower = Cores.follower(2, 3, StoredState.empty());

    assertThatThrownBy(() -> follower.onPersisted(1))
        .hasMessage("write 1 was never started; the last one is 0");
  }
}
