package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.raft.Entry;
import io.ashlar.examples.course.homework.raft.Log;
import java.util.List;

/**
 * Week 8: Raft's log replication, from sections 5.3 and 5.4.2 of the paper at
 * https://raft.github.io/raft.pdf. Your {@link RaftMember} will use it.
 */
public final class Replica {
  final Log log;
  private int commitIndex;

  public Replica(Log log, int commitIndex) {
    this.log = log;
    this.commitIndex = commitIndex;
  }

  /** Returns the index of the last entry that is known to be committed. It never decreases. */
  public int commitIndex() {
    return commitIndex;
  }

  /**
   * Handles a request as a follower, and returns whether it passed the consistency check. A request
   * that fails the check changes nothing. The caller has already rejected leaders of older terms,
   * but the current leader's requests can arrive late or twice. For a late request, the formula in
   * Figure 2 can therefore yield less than your commit index, which must not decrease.
   *
   * @param previousIndex the index that precedes the new entries, or 0 at the start of the log
   * @param previousTerm the term at that index in the leader's log
   * @param entries the next entries of the leader's log, which may have more. A heartbeat has none.
   * @param leaderCommit the leader's commit index
   */
  public boolean appendEntries(
      int previousIndex, long previousTerm, List<Entry> entries, int leaderCommit) {
    throw new Todo(
        "Check the previous entry. Truncate only at a conflict. Then append and commit.");
  }

  /**
   * Advances the commit index as the leader, as far as is safe. Figure 8 of the paper shows why it
   * is not always enough that a majority has stored an entry.
   *
   * @param matchIndexes for each follower, the index up to which its log is known to match this one
   */
  public void advanceCommit(long currentTerm, List<Integer> matchIndexes) {
    throw new Todo("Find the last entry of the current term that a majority has. Count yourself.");
  }
}
