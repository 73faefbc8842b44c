package io.ashlar.raft.protocol;

/**
 * A leader replaces a follower's log with a snapshot, because it no longer has the entries that the
 * follower needs (paper, section 7).
 *
 * <p>This message holds no data. It is an offer: the follower's engine downloads and stores the
 * snapshot, and only then hands this message to its core. The leader repeats the message until it
 * has a response. The response is an {@link AppendResponse}.
 *
 * @param from the leader
 * @param to the follower
 * @param term the leader's term
 * @param index the last entry that the snapshot covers
 * @param indexTerm the term of that entry
 * @param membership the membership in effect at that entry
 */
public record SnapshotRequest(
    int from, int to, long term, long index, long indexTerm, Membership membership)
    implements Message {}
