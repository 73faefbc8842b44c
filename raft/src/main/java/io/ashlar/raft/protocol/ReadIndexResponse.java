package io.ashlar.raft.protocol;

/**
 * The leader's response to a {@link ReadIndexRequest}.
 *
 * @param from the leader
 * @param to the follower
 * @param term the leader's term
 * @param batch the batch of the request
 * @param index the index that the follower must have applied, or {@code ReadReady.REJECTED}
 */
public record ReadIndexResponse(int from, int to, long term, long batch, long index)
    implements Message {}
