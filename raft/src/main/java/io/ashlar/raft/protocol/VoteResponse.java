package io.ashlar.raft.protocol;

/**
 * A voter's response to a {@link VoteRequest}.
 *
 * @param from the voter
 * @param to the candidate
 * @param term the voter's term; for a granted pre-vote, the term that the candidate asked about
 * @param decision whether the vote was granted, and if not, the reason
 * @param preVote whether this responds to a pre-vote
 */
public record VoteResponse(int from, int to, long term, VoteDecision decision, boolean preVote)
    implements Message {
  /**
   * Returns whether the vote was granted.
   *
   * @return true if the decision is {@link VoteDecision#GRANTED}
   */
  public boolean granted() {
    return decision == VoteDecision.GRANTED;
  }
}
