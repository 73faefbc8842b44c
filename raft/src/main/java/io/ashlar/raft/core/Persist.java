package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change that a member must make durable.
 *
 * <p>The engine writes these in order and confirms each one, or the last of several, by {@link
 * RaftCore#onPersisted}. If a write or an fsync fails, the member must stop: the kernel may have
 * dropped the data, so that a second fsync succeeds without writing them.
 *
 * @param number 1 for the first write of this core, then 2 and so on
 * @param term the member's term
 * @param vote the member that received this member's vote in that term, or {@code NO_MEMBER} if
 *     none
 * @param snapshot if not null, the member has received a snapshot: its whole log is replaced by an
 *     empty one that continues after the snapshot, and the state machine is restored from the
 *     snapshot before it applies further entries
 * @param entries consecutive entries; they replace the stored entry at their first index and
 *     everything after it
 */
public record Persist(
    long number, long term, int vote, @Nullable SnapshotMark snapshot, List<Entry> entries) {}
