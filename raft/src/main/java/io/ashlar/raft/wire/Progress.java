package io.ashlar.raft.wire;

import java.util.List;

/**
 * The identity of a member's directory, and how far it has come.
 *
 * @param id the incarnation
 * @param run counts its starts
 * @param nonces the random numbers of its last starts, newest first
 * @param term its term
 * @param lastIndex its last entry
 */
public record Progress(int id, long run, List<Long> nonces, long term, long lastIndex) {
  /** Returns whether another member has seen this incarnation in a state that it has lost. */
  public boolean isBehind(ObservedProgress seen) {
    long age = run - seen.run();
    return id == seen.id()
        && (age < 0
            || (age < nonces.size() && nonces.get((int) age) != seen.nonce())
            || term < seen.term()
            || lastIndex < (term == seen.term() ? seen.acknowledged() : 0)
            || lastIndex < seen.committed());
  }
}
