package io.ashlar.raft.wire;

import java.util.List;

/**
 * Identifies a member's data directory and records its progress, so that peers can detect a
 * rollback.
 *
 * @param id the member's incarnation
 * @param run how many times the member has started with this directory
 * @param nonces one random number for each recent start, newest first
 * @param term the member's current term
 * @param lastIndex the index of the last entry in its log
 */
public record Progress(int id, long run, List<Long> nonces, long term, long lastIndex) {
  /** Returns whether this directory has lost state that another member has already observed. */
  public boolean isBehind(ObservedProgress seen) {
    if (id != seen.id()) {
      return false;
    }
    long startsSinceSeen = run - seen.run();
    if (startsSinceSeen < 0) {
      return true; // The directory was copied before the observed start.
    }
    // An old copy can reach the same start count again, but it then has a different nonce.
    boolean hasDiverged =
        startsSinceSeen < nonces.size() && nonces.get((int) startsSinceSeen) != seen.nonce();
    boolean lostTerm = term < seen.term();
    // The leader of a later term may truncate acknowledged entries, but never committed ones.
    boolean lostAcknowledgedEntries = term == seen.term() && lastIndex < seen.acknowledged();
    boolean lostCommittedEntries = lastIndex < seen.committed();
    return hasDiverged || lostTerm || lostAcknowledgedEntries || lostCommittedEntries;
  }
}
