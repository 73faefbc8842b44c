package io.ashlar.storage.lsm.background;

import io.ashlar.storage.lsm.compaction.CompactionStrategy;
import io.ashlar.storage.lsm.state.ReadState;
import java.util.function.Supplier;

/**
 * Measures how much work is waiting for flushes and compactions, from 0 (nothing unusual) to 1 (the
 * limit). It is the maximum of three ratios, each relative to its own limit: the frozen memtables,
 * the files in level 0, and the {@linkplain CompactionStrategy#debtBytes compaction debt}. It
 * changes in small steps, because each flush or compaction changes it only a little.
 */
public final class Pressure {
  /**
   * The number of level 0 files above which the pressure rises. RocksDB begins to throttle writers
   * at a similar number. Throttling earlier would cost additional work: the less data is merged
   * into a large level at a time, the more often the whole level is rewritten.
   */
  private static final int USUAL_FILES = 20;

  /** The number of level 0 files at which reads are slow, and the pressure reaches 1. */
  private static final int MAX_FILES = 40;

  private final Supplier<CompactionStrategy> strategies;

  private final int memTables;
  private final long maxDebtBytes;

  /**
   * Creates a measure.
   *
   * @param memTables the maximum number of memtables, including the active one
   */
  public Pressure(Supplier<CompactionStrategy> strategies, int memTables, long maxDebtBytes) {

    this.strategies = strategies;

    this.memTables = memTables;
    this.maxDebtBytes = maxDebtBytes;
  }

  public double of(ReadState state) {
    double frozen = (state.frozen.size() - 1.0) / (memTables - 1);
    double files =
        (state.tables.level(0).length - USUAL_FILES) / (double) (MAX_FILES - USUAL_FILES);
    double debt = (double) strategies.get().debtBytes(state.tables.version) / maxDebtBytes;
    return Math.max(0, Math.max(frozen, Math.max(files, debt)));
  }
}
