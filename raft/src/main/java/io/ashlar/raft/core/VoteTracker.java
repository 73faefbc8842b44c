package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.VoteDecision;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The responses to one candidacy (paper, section 5.2). A duplicate response counts once. */
final class VoteTracker {
  private final Map<Integer, VoteDecision> decisions = new HashMap<>();

  void begin() {
    decisions.clear();
  }

  /** Records a response. A granted vote stays, even if a late rejection arrives. */
  void record(int member, VoteDecision decision) {
    if (decisions.get(member) != VoteDecision.GRANTED) {
      decisions.put(member, decision);
    }
  }

  boolean isWon(Membership membership) {
    return membership.isQuorum(member -> decisions.get(member) == VoteDecision.GRANTED);
  }

  @Nullable VoteDecision decision(int member) {
    return decisions.get(member);
  }
}
