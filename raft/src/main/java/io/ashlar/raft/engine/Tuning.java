package io.ashlar.raft.engine;

import io.ashlar.raft.core.CoreOptions;
import java.util.function.UnaryOperator;

/**
 * Sizes that applications do not choose. A simulation shrinks them, so that a short run fills
 * windows, rolls segments and transfers snapshots.
 *
 * @param core changes the default options of the algorithm
 * @param segmentBytes the maximum size of a segment of the log
 * @param keptBytes how many bytes of log may be retained for a lagging member, in addition to twice
 *     the snapshot size
 * @param overdueBytes the log may exceed its size by this many bytes while snapshots are slow or
 *     fail
 * @param pieceBytes the size of the pieces in which a snapshot is transferred
 * @param maxTickNanos the longest tick; short ticks make a failover fast
 * @param heap the heap that this member shares with other groups
 */
public record Tuning(
    UnaryOperator<CoreOptions> core,
    int segmentBytes,
    long keptBytes,
    long overdueBytes,
    int pieceBytes,
    long maxTickNanos,
    HeapBudget heap) {
  /** The sizes of production. */
  public static final Tuning DEFAULTS =
      new Tuning(
          UnaryOperator.identity(),
          /* segmentBytes= */ 64 << 20,
          /* keptBytes= */ 64 << 20,
          /* overdueBytes= */ 128 << 20,
          /* pieceBytes= */ 1 << 20,
          /* maxTickNanos= */ 10_000_000);

  /** Creates sizes for a member that shares the heap with all groups of its process. */
  public Tuning(
      UnaryOperator<CoreOptions> core,
      int segmentBytes,
      long keptBytes,
      long overdueBytes,
      int pieceBytes,
      long maxTickNanos) {
    this(core, segmentBytes, keptBytes, overdueBytes, pieceBytes, maxTickNanos, HeapBudget.PROCESS);
  }
}
