package io.ashlar.raft.core;

/** The current role of a member (paper, section 5.1). */
public enum Role {
  /** Accepts the entries of a leader, or waits for one. */
  FOLLOWER,
  /**
   * Asks whether it would win an election, without a new term (thesis, section 9.6). In every other
   * respect it is a follower.
   */
  PRE_CANDIDATE,
  /** Asks for votes in a new term. */
  CANDIDATE,
  /** Accepts proposals and sends them to the others. */
  LEADER
}
