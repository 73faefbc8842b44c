package io.ashlar.raft.core;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The responses to one candidacy (paper, section 5.2). A member that answers twice counts once. */
final class Ballot {
  private final @Nullable VoteDecision[] decisions;
  private final int quorum;

  Ballot(CoreOptions options) {
    this.decisions = new VoteDecision[options.members() + 1];
    this.quorum = options.quorum();
  }

  void begin() {
    Arrays.fill(decisions, null);
  }

  /** Records a response. A vote once given stays, even if a late rejection arrives. */
  void record(int member, VoteDecision decision) {
    if (decisions[member] != VoteDecision.GRANTED) {
      decisions[member] = decision;
    }
  }

  boolean isWon() {
    int granted = 0;
    for (VoteDecision decision : decisions) {
      granted += decision == VoteDecision.GRANTED ? 1 : 0;
    }
    return granted >= quorum;
  }

  @Nullable VoteDecision decision(int member) {
    return decisions[member];
  }
}
