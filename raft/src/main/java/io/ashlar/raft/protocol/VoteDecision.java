package io.ashlar.raft.protocol;

/** How a member responded to a candidate, and why. */
public enum VoteDecision {
  /** The voter agrees. */
  GRANTED("granted its vote"),
  /** The voter knows a newer term than the candidate's (paper, section 5.1). */
  OLD_TERM("knows a newer term"),
  /** The voter heard from a leader just now (thesis, section 4.2.3). */
  HAS_LEADER("still hears a leader"),
  /** The voter has voted for another candidate in this term (paper, section 5.2). */
  VOTED_FOR_OTHER("has voted for another member"),
  /** The voter's log is newer than the candidate's (paper, section 5.4.1). */
  NEWER_LOG("has a newer log");

  private final String text;

  VoteDecision(String text) {
    this.text = text;
  }

  /**
   * {@return the decision as the rest of a sentence about the voter, for example {@code has a newer
   * log}}
   */
  @Override
  public String toString() {
    return text;
  }
}
