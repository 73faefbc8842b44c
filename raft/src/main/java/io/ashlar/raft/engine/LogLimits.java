package io.ashlar.raft.engine;

import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.protocol.Entry;

/**
 * The limits of a member's log, on the heap and on the disk.
 *
 * <p>A log on disk needs the heap only as a cache, so its length depends on the size of the state.
 * A log in memory must also fit the member's share of the {@link HeapBudget}, which changes as
 * other groups become busy or idle.
 *
 * <p>Confined to the event loop.
 */
final class LogLimits {
  /**
   * Limits the log entries that are cached on the heap. A larger cache would save no disk reads,
   * because a leader admits only half as many bytes of unapplied commands.
   */
  private static final long MAX_CACHE_BYTES = 128L << 20;

  /** This many bytes of entries may wait for the state machine of a follower. */
  private static final long MAX_BACKLOG_BYTES = 64L << 20;

  /** Lets a group make progress, no matter how many groups share the heap. */
  private static final long MIN_IN_FLIGHT_BYTES = 256L << 10;

  private static final long MIN_PIECE_BYTES = 128L << 10;

  /**
   * The limits for a full log and for retained entries are based on this multiple of the snapshot
   * size.
   */
  private static final double LOG_TO_SNAPSHOT_RATIO = 2.0;

  // A log in memory caps each of these limits at a fraction of the member's heap share.
  private static final double SNAPSHOT_INTERVAL_FRACTION = 0.5;
  private static final double FULL_LOG_FRACTION = 1;
  private static final double RETAINED_FRACTION = 0.5;
  private static final double BACKLOG_FRACTION = 0.5;

  // Entries and snapshot pieces that are being sent or written are always on the heap. Each of
  // their limits is this group's share of the heap, divided by one of these numbers.
  private static final int IN_FLIGHT_DIVISOR = 2;
  private static final int UNWRITTEN_DIVISOR = 4;
  private static final int PIECE_DIVISOR = 8;

  private final long maxLogBytes;
  private final Tuning tuning;
  private final boolean isInMemory;
  private final HeapBudget.Share share;

  LogLimits(long maxLogBytes, Tuning tuning, HeapBudget heap, boolean isInMemory) {
    this.maxLogBytes = maxLogBytes;
    this.tuning = tuning;
    this.isInMemory = isInMemory;
    this.share = heap.newShare();
  }

  /** Keeps the core within this member's share of the heap. Called before each iteration. */
  void enforce(RaftCore core) {
    core.limitInflight(maxInFlightBytes());
    if (!isInMemory) {
      core.limitHeap(Math.min(MAX_CACHE_BYTES, share.bytes()));
    }
  }

  /** Reports the heap size of this member's entries. Pass 0 when the member stops. */
  void reportHeapUsage(long heapBytes) {
    share.reportHeapUsage(heapBytes);
  }

  /**
   * Returns how many bytes may be appended between two snapshots, given how many bytes the latest
   * snapshot wrote.
   */
  double intervalBytes(long snapshotCost) {
    return withinShare((double) Math.max(maxLogBytes, snapshotCost), SNAPSHOT_INTERVAL_FRACTION);
  }

  /** Returns the size at which the log is full, given the size of the latest snapshot. */
  double fullBytes(long snapshotBytes) {
    return withinShare(
        Math.max((double) maxLogBytes, LOG_TO_SNAPSHOT_RATIO * snapshotBytes)
            + tuning.overdueBytes(),
        FULL_LOG_FRACTION);
  }

  /**
   * Returns whether entries that a snapshot covers may be kept for another member.
   *
   * @param count the number of these entries
   * @param bytes their size
   */
  boolean mayKeep(long count, long bytes, long snapshotBytes) {
    long size = isInMemory ? bytes + count * Entry.HEAP_OVERHEAD_BYTES : bytes;
    return size
        <= withinShare(
            LOG_TO_SNAPSHOT_RATIO * snapshotBytes + tuning.keptBytes(), RETAINED_FRACTION);
  }

  /** Returns the size of the entries that may wait for the state machine of a follower. */
  long maxBacklogBytes() {
    return (long) withinShare((double) MAX_BACKLOG_BYTES, BACKLOG_FRACTION);
  }

  /** Returns the size of the commands that a leader may hold until it has applied them. */
  long maxUnappliedBytes() {
    return maxInFlightBytes();
  }

  /**
   * Returns how many bytes of entries may wait for a follower's disk. This limit is lower than the
   * in-flight limit because each entry is also held in encoded form.
   */
  long maxUnwrittenBytes() {
    return Math.max(MIN_IN_FLIGHT_BYTES, share.bytes() / UNWRITTEN_DIVISOR);
  }

  /**
   * Returns the size of the next snapshot piece. It is a small part of the heap share because the
   * receiver buffers several pieces.
   */
  int pieceBytes() {
    return (int)
        Math.min(tuning.pieceBytes(), Math.max(MIN_PIECE_BYTES, share.bytes() / PIECE_DIVISOR));
  }

  private long maxInFlightBytes() {
    return Math.max(MIN_IN_FLIGHT_BYTES, share.bytes() / IN_FLIGHT_DIVISOR);
  }

  private double withinShare(double bytes, double fraction) {
    return isInMemory ? Math.min(bytes, fraction * share.bytes()) : bytes;
  }
}
