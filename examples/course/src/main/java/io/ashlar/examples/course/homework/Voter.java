package io.ashlar.examples.course.homework;

/**
 * Week 8: Raft's voting rules, from sections 5.2 and 5.4.1 of the paper at
 * https://raft.github.io/raft.pdf. Your {@link RaftMember} will use them.
 */
public final class Voter {
  /** The index and the term of the last entry of a log. */
  public record LogEnd(int index, long term) {}

  long currentTerm;

  /** The candidate that has this member's vote in the current term, or null. */
  String votedFor;

  public Voter(long currentTerm, String votedFor) {
    this.currentTerm = currentTerm;
    this.votedFor = votedFor;
  }

  /** Returns whether the candidate gets this member's vote. A request can arrive twice. */
  public boolean vote(String candidate, long term, LogEnd candidateLog, LogEnd ownLog) {
    throw new Todo("Adopt a higher term first. Then check the term, your vote and the logs.");
  }
}
