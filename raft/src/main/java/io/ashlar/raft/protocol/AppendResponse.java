package io.ashlar.raft.protocol;

/**
 * A follower's response to an {@link AppendRequest} or a {@link SnapshotRequest} (paper, section
 * 5.3).
 *
 * @param from the follower
 * @param to the leader
 * @param term the follower's term
 * @param accepted whether the follower has the entry before the request's entries
 * @param index if accepted, the index up to which the follower's disk holds the leader's log; if
 *     rejected, the request's {@code previousIndex}
 * @param hintIndex if rejected, the last index at which both logs can agree
 * @param hintTerm if rejected, the term of the follower's entry at that index
 * @param round the round of the request
 */
public record AppendResponse(
    int from,
    int to,
    long term,
    boolean accepted,
    long index,
    long hintIndex,
    long hintTerm,
    long round)
    implements Message {
  /** Returns the acknowledgement that a follower's disk holds the leader's log up to an index. */
  public static AppendResponse acknowledgement(
      int from, int to, long term, long index, long round) {
    return new AppendResponse(
        from, to, term, /* accepted= */ true, index, /* hintIndex= */ 0, /* hintTerm= */ 0, round);
  }

  /** Returns the rejection that tells a former leader the current term. */
  public static AppendResponse staleTerm(int from, int to, long term) {
    return new AppendResponse(
        from,
        to,
        term,
        /* accepted= */ false,
        /* index= */ 0,
        /* hintIndex= */ 0,
        /* hintTerm= */ 0,
        AppendRequest.NO_ROUND);
  }
}
