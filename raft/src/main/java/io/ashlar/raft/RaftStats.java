package io.ashlar.raft;

import io.ashlar.storage.log.Timing;

/**
 * Where a member has spent its time since it started. A command waits for its commit, which
 * includes an fsync, and then for the state machine.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param fsyncTiming the fsyncs of this member's log, each of which may serve many commands
 * @param commitTiming the proposals that this member has appended as the leader, each until a
 *     majority had it on disk
 * @param applyTiming the commands that its state machine has applied. The time includes everything
 *     that runs between the commands of a batch, such as the callbacks of their callers
 */
public record RaftStats(Timing fsyncTiming, Timing commitTiming, Timing applyTiming) {}
