package io.ashlar.raft.protocol;

/**
 * A leader hands over its leadership: the receiver has the whole log, and starts an election
 * immediately (thesis, section 3.10).
 *
 * @param from the leader
 * @param to its successor
 * @param term the leader's term
 */
public record TimeoutNow(int from, int to, long term) implements Message {}
