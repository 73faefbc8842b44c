package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;

/**
 * A request for entries that are no longer cached in memory. All of them are durable. The engine
 * reads them in another thread, and responds with {@link RaftCore#onRead} or {@link
 * RaftCore#onReadFailed}.
 *
 * @param number distinguishes this request from all others of its core
 * @param firstIndex the first entry, which the response must contain
 * @param lastIndex the last entry that the response may contain
 * @param maxBytes a soft limit on the total {@linkplain Entry#heapBytes size}, which the last entry
 *     may exceed
 */
public record LogRead(long number, long firstIndex, long lastIndex, long maxBytes) {}
