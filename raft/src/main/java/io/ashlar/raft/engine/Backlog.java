package io.ashlar.raft.engine;

import io.ashlar.raft.core.AppendRequest;
import io.ashlar.raft.core.Message;
import io.ashlar.raft.core.SnapshotRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Limits the entries that wait for the state machine of a follower.
 *
 * <p>A leader waits for its own state machine and for a majority of the disks, but not for the
 * state machine of each follower. Entries that are not applied stay in memory. So without a limit,
 * they would fill the memory of a follower that is slower than the others.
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
  private final long maxBytes;
  private final BooleanSupplier isLogFull;

  /** The log had the entries up to this one at the start. They are in memory anyway. */
  private final long storedIndex;

  private final Queue<Part> parts = new ArrayDeque<>();

  /** The size of all parts. */
  private long bytes;

  /** Entries that were given to the state machine together. */
  private record Part(long lastIndex, long bytes) {}

  /**
   * Creates an empty backlog.
   *
   * @param maxBytes while more bytes wait, no further entries are taken
   * @param storedIndex the last entry that the log had at the start, which does not count
   */
  Backlog(long maxBytes, long storedIndex, BooleanSupplier isLogFull) {
    this.maxBytes = maxBytes;
    this.storedIndex = storedIndex;
    this.isLogFull = isLogFull;
  }

  /** Adds entries that the state machine was given. */
  void add(long lastIndex, long size) {
    if (lastIndex > storedIndex) {
      parts.add(new Part(lastIndex, size));
      bytes += size;
    }
  }

  /** Removes the entries up to an index, which are applied. */
  void remove(long index) {
    while (!parts.isEmpty() && parts.element().lastIndex <= index) {
      bytes -= parts.remove().bytes;
    }
  }

  /** Returns a message as the algorithm gets it: a request of the leader may become a heartbeat. */
  Message limit(Message message) {
    if (bytes <= maxBytes && !isLogFull.getAsBoolean()) {
      return message;
    } else if (message instanceof AppendRequest request) {
      return heartbeat(request, request.round());
    }
    return message instanceof SnapshotRequest ? heartbeat(message, 0) : message;
  }

  /** Every log begins with index 0, so this request claims nothing about the follower's log. */
  private static AppendRequest heartbeat(Message request, long round) {
    return new AppendRequest(
        request.from(), request.to(), request.term(), 0, 0, List.of(), 0, round);
  }
}
