package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;

/**
 * A request for entries that have left the heap. All of them are durable. The engine reads them in
 * another thread, and responds with {@link RaftCore#onRead} or {@link RaftCore#onReadFailed}.
 *
 * @param number distinguishes this request from all others of its core
 * @param firstIndex the first entry, which the response must contain
 * @param lastIndex the last entry that the response may contain
 * @param maxBytes the response ends with the entry that reaches this {@linkplain Entry#heapBytes
 *     size}, or earlier
 */
public record LogRead(long number, long firstIndex, long lastIndex, long maxBytes) {}
