package io.ashlar.raft.protocol;

import java.util.List;

/**
 * A leader sends entries, or none as a heartbeat (paper, section 5.3).
 *
 * <p>The entries follow the entry with {@code previousIndex} and {@code previousTerm}. A follower
 * without that entry rejects the request, which keeps logs free of gaps and conflicting entries.
 *
 * @param from the leader
 * @param to the follower
 * @param term the leader's term
 * @param previousIndex the index before the first of the entries
 * @param previousTerm the term of the entry at that index, 0 at index 0
 * @param entries consecutive entries; empty for a heartbeat
 * @param commitIndex the last entry that the leader knows to be committed
 * @param round a counter that the leader increments to match responses to requests; a response
 *     confirms the reads of this round and all before (thesis, section 6.4)
 */
public record AppendRequest(
    int from,
    int to,
    long term,
    long previousIndex,
    long previousTerm,
    List<Entry> entries,
    long commitIndex,
    long round)
    implements Message {
  /** The round of a message that confirms no reads. */
  public static final long NO_ROUND = 0;

  /** Returns a heartbeat that every follower accepts, because every log begins with index 0. */
  public static AppendRequest bareHeartbeat(int from, int to, long term, long round) {
    return new AppendRequest(
        from,
        to,
        term,
        /* previousIndex= */ 0,
        /* previousTerm= */ 0,
        List.of(),
        /* commitIndex= */ 0,
        round);
  }

  /**
   * Returns the index of the last entry that the follower has if it accepts this request.
   *
   * @return the previous index plus the number of entries
   */
  public long lastIndex() {
    return previousIndex + entries.size();
  }
}
