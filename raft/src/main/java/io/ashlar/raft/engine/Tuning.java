package io.ashlar.raft.engine;

import io.ashlar.raft.core.CoreOptions;
import java.util.function.UnaryOperator;

/**
 * Sizes that applications do not choose. A simulation shrinks them, so that a short run fills
 * windows, rolls segments and transfers snapshots.
 *
 * @param core changes the default options of the algorithm
 * @param segmentBytes the size of a segment of the log
 * @param keptBytes at most this many bytes of entries stay in memory after a snapshot, for
 *     followers that are a little behind
 * @param overdueBytes the log may exceed its size by this many bytes while snapshots are slow or
 *     fail
 * @param pieceBytes the size of the pieces in which a snapshot is transferred
 * @param maxTickNanos the longest tick; short ticks make a failover fast
 */
public record Tuning(
    UnaryOperator<CoreOptions> core,
    int segmentBytes,
    long keptBytes,
    long overdueBytes,
    int pieceBytes,
    long maxTickNanos) {
  /** The sizes of production. */
  public static final Tuning DEFAULTS =
      new Tuning(
          UnaryOperator.identity(),
          64 << 20,
          4 << 20,
          Runtime.getRuntime().maxMemory() / 8,
          1 << 20,
          10_000_000);
}
