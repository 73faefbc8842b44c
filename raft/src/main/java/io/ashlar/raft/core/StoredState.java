package io.ashlar.raft.core;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.protocol.Entry;
import java.util.List;

/**
 * The content of a member's disk when it starts: the persistent state of the paper's Figure 2.
 *
 * @param term the newest term that the member has stored
 * @param vote the member that received this member's vote in that term, or {@code NO_MEMBER} if
 *     none
 * @param snapshotIndex the last entry that the snapshot covers, 0 without a snapshot
 * @param snapshotTerm the term of that entry, 0 without a snapshot
 * @param entries entries after the snapshot, in the order of the log. A command that has the term
 *     of the entry before it may be omitted, and is then {@linkplain LogRead read} when it is
 *     needed
 * @param lastIndex the last entry of the log, or that of the snapshot if the log is empty
 */
public record StoredState(
    long term,
    int vote,
    long snapshotIndex,
    long snapshotTerm,
    List<Entry> entries,
    long lastIndex) {

  private static final StoredState EMPTY =
      new StoredState(
          /* term= */ 0, NO_MEMBER, /* snapshotIndex= */ 0, /* snapshotTerm= */ 0, List.of());

  /**
   * Creates a state that omits no entry.
   *
   * @param entries all entries after the snapshot
   */
  public StoredState(
      long term, int vote, long snapshotIndex, long snapshotTerm, List<Entry> entries) {
    this(term, vote, snapshotIndex, snapshotTerm, entries, snapshotIndex + entries.size());
  }

  /**
   * Returns the state of a member that starts for the first time.
   *
   * @return term 0, no vote and no entries
   */
  public static StoredState empty() {
    return EMPTY;
  }
}
