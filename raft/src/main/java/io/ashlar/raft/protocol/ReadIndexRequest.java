package io.ashlar.raft.protocol;

/**
 * A follower asks the leader up to which index it must apply the log before it may serve reads
 * (thesis, section 6.4).
 *
 * @param from the follower
 * @param to the leader
 * @param term the follower's term
 * @param batch identifies the reads that wait for the response
 */
public record ReadIndexRequest(int from, int to, long term, long batch) implements Message {}
