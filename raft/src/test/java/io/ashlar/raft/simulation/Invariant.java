package io.ashlar.raft.simulation;

/**
 * A promise that holds after every event, whatever fails. The first five are the paper's Figure 3.
 */
enum Invariant {
  ELECTION_SAFETY("at most one member leads a term"),
  LEADER_APPEND_ONLY("a leader never changes its own log"),
  LOG_MATCHING("logs that share an entry share all before it"),
  LEADER_COMPLETENESS("a leader has all entries that were committed before its term"),
  STATE_MACHINE_SAFETY("all members apply the same entries in the same order"),
  DURABLE_PROMISES("a member says nothing that its disk could forget"),
  SINGLE_VOTE("a member keeps its vote until the next term, also across a restart"),
  BOUNDED_LOG("a leader accepts a bounded amount that is not applied"),
  MONOTONIC_COMMIT("a commit index never falls"),
  INCREASING_TOKENS("a member's fencing tokens increase"),
  FRESH_READS("a read sees every write that was committed before it began"),
  HONEST_OUTCOMES("a caller gets the result of its own command"),
  DURABLE_SNAPSHOTS("a snapshot that was acknowledged survives a restart"),
  ANNOUNCED_LEADERSHIP("listeners learn of each leadership in order, after all earlier commands"),
  TRUTHFUL_STATUS("a member reports only elected leaders and committed entries"),
  QUORUM("an entry is committed only if a majority of both halves of the voters has it"),
  CAUGHT_UP_VOTERS("a new or emptied member votes only under a new id, and once it has caught up"),
  EQUAL_RESULTS("the state machines of all members return the same results");

  private final String text;

  Invariant(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
