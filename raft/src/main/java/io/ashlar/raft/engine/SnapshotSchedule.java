package io.ashlar.raft.engine;

import io.ashlar.raft.core.Entry;
import io.ashlar.raft.storage.MemberStorage;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Decides when a snapshot is due, and when the log is full for lack of one.
 *
 * <p>A snapshot that writes more than the log does would cost more than it saves. The
 * <i>interval</i> between snapshots is therefore the configured log size, or the cost of the last
 * snapshot if that is larger. All members apply the same entries, so with equal intervals they
 * would all pause together. Each snapshot therefore begins at a random point in the second half of
 * its interval.
 *
 * <p>If snapshots hang or fail, the log eventually becomes <i>full</i>, and the member must accept
 * no further commands. {@link LogLimits} has both sizes.
 *
 * <p>A position is the heap size of all entries that the state machine was given since the member
 * started. Confined to the event loop.
 */
final class SnapshotSchedule {
  private final LogLimits limits;
  private final BooleanSupplier isStateAhead;
  private final RandomGenerator random;

  /** The last entry that the log had at the start, and the heap size of that log. */
  private final long storedIndex;

  private final long storedBytes;

  private long handedOut;
  private long position;
  private long attemptPosition;
  private long coveredPosition;
  private long snapshotBytes;
  private long snapshotCost;

  /** The part of the interval after which the next snapshot is due. */
  private double fraction;

  /**
   * Creates a schedule.
   *
   * @param isStateAhead whether the state machine may contain entries that the member has not
   *     applied yet. No snapshot is possible then, so the member must keep accepting entries
   */
  SnapshotSchedule(
      LogLimits limits,
      MemberStorage storage,
      BooleanSupplier isStateAhead,
      RandomGenerator random) {
    this.limits = limits;
    this.isStateAhead = isStateAhead;
    this.random = random;
    handedOut = storage.stored().snapshotIndex();
    storedIndex = storage.stored().lastIndex();
    storedBytes =
        storage.bytesBetween(handedOut, storedIndex)
            + (storedIndex - handedOut) * Entry.HEAP_OVERHEAD_BYTES;
    beginInterval();
  }

  void onCommitted(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      position += entries.get(i).heapBytes();
    }
    handedOut = entries.get(entries.size() - 1).index();
  }

  /** Notes that a snapshot of all committed entries begins, which may still fail. */
  void beginInterval() {
    attemptPosition = position;
    fraction = random.nextDouble(0.5, 1);
  }

  /** Notes that the snapshot that began last is durable. */
  void onSnapshot(long bytes, long cost) {
    coveredPosition = attemptPosition;
    snapshotBytes = bytes;
    snapshotCost = cost;
  }

  /** Returns whether the next snapshot should begin. */
  boolean isDue() {
    return position - attemptPosition > fraction * limits.intervalBytes(snapshotCost)
        && hasCaughtUp();
  }

  boolean isFull() {
    return exceedsLimit(position) && hasCaughtUp();
  }

  /** A snapshot during the replay of the stored log would only delay the start. */
  private boolean hasCaughtUp() {
    return handedOut >= storedIndex && !isStateAhead.getAsBoolean();
  }

  /**
   * Returns whether a leader may append a command. A log that was full before a restart counts
   * before it is replayed, because it would otherwise grow with each restart.
   *
   * @param lastIndex the leader's last entry
   */
  boolean admitsCommands(long lastIndex) {
    if (handedOut < storedIndex) {
      return handedOut == lastIndex
          || !exceedsLimit(storedBytes); // A leader may have cut that log.
    }
    return !exceedsLimit(position);
  }

  private boolean exceedsLimit(long end) {
    return end - coveredPosition > limits.fullBytes(snapshotBytes);
  }
}
