package io.ashlar.raft.engine;

import io.ashlar.raft.core.PendingBytes;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.SnapshotRequest;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Limits the entries that wait for the state machine or for the disk of a follower.
 *
 * <p>A leader waits for its own state machine and for a majority of the disks, but not for the
 * state machine of each follower. Without a limit, the entries that are not applied would fill the
 * disk or the memory of a follower that is slower than the others. Entries that are not durable
 * cannot leave the heap, so they have a limit of their own.
 *
 * <p>While the backlog is too large, or the log is full for lack of a snapshot, each request from
 * the leader is replaced by an empty heartbeat before it reaches the core. To the leader, this
 * looks like message loss: it stops when its window is full, and retransmits the entries later. The
 * core needs no special case, because a leader sends the same heartbeats during a snapshot
 * transfer.
 *
 * <p>Confined to the event loop.
 */
final class Backlog {
  private final RaftCore core;
  private final LongSupplier maxBytes;
  private final LongSupplier maxUnwrittenBytes;
  private final BooleanSupplier isLogFull;

  /** The entries that were written since the start, and are not applied. */
  private final PendingBytes unapplied = new PendingBytes();

  private long appliedIndex;
  private long unwrittenBytes;

  /**
   * Creates an empty backlog.
   *
   * @param maxBytes the limit for the entries that wait for the state machine
   * @param maxUnwrittenBytes the limit for the entries that wait for the disk
   */
  Backlog(
      RaftCore core,
      LongSupplier maxBytes,
      LongSupplier maxUnwrittenBytes,
      BooleanSupplier isLogFull) {
    this.maxUnwrittenBytes = maxUnwrittenBytes;
    this.core = core;
    this.maxBytes = maxBytes;
    this.isLogFull = isLogFull;
  }

  /** Adds entries that are being written, and returns their size. */
  long add(List<Entry> entries) {
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).heapBytes();
    }
    if (bytes > 0) {
      unapplied.add(entries.getLast().index(), bytes);
    }
    unwrittenBytes += bytes;
    return bytes;
  }

  /** Records that a write is durable, given the size that {@link #add} returned for it. */
  void onDurable(long bytes) {
    unwrittenBytes -= bytes;
  }

  /** Removes the entries up to an index, which are applied. */
  void remove(long index) {
    appliedIndex = index;
    unapplied.removeUpTo(index);
  }

  /**
   * Returns whether too many entries wait for the state machine. The limit applies only while some
   * of them are committed. Otherwise the backlog could never shrink, because only the leader's
   * requests advance the commit index.
   */
  private boolean isTooLarge() {
    return core.commitIndex() > appliedIndex && unapplied.bytes() > maxBytes.getAsLong();
  }

  /** Returns the message to pass to the core, which is a heartbeat if the backlog is full. */
  Message limit(Message message) {
    if (!isTooLarge()
        && unwrittenBytes <= maxUnwrittenBytes.getAsLong()
        && !isLogFull.getAsBoolean()) {
      return message;
    } else if (message instanceof AppendRequest request) {
      return heartbeat(request, request.round());
    }
    return message instanceof SnapshotRequest
        ? heartbeat(message, AppendRequest.NO_ROUND)
        : message;
  }

  private static AppendRequest heartbeat(Message request, long round) {
    return AppendRequest.bareHeartbeat(request.from(), request.to(), request.term(), round);
  }
}
