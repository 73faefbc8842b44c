package io.ashlar.storage.lsm.compaction;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Supplies a strategy whose level sizes suit the size of flushed tables, which are smaller than
 * memtables because of compression. Thread-safe, but only one flush at a time may report its size.
 */
public final class TunedStrategy implements Supplier<CompactionStrategy> {
  /** The number of files in level 0, or of runs of similar size, that triggers a compaction. */
  public static final int COMPACTION_TRIGGER = 4;

  /**
   * The default {@linkplain TreeShape#baseBytes base size}, as a multiple of the size of a flush.
   */
  private static final int BASE_FLUSHES = 10;

  /**
   * Changes of less than a quarter are ignored, so that levels are not created and abandoned
   * repeatedly.
   */
  private static final int MIN_CHANGE_DIVISOR = 4;

  private final Function<TreeShape, CompactionStrategy> style;
  private final boolean isFixed;
  private volatile CompactionStrategy current;

  /**
   * Creates the strategy for tables that are as large as memtables.
   *
   * @param fixedBaseBytes the base size, or 0 to derive it from the flushes
   */
  public TunedStrategy(
      Function<TreeShape, CompactionStrategy> style,
      long fixedBaseBytes,
      long memTableBytes,
      int levelRatio,
      long tableBytes) {
    this.style = style;
    isFixed = fixedBaseBytes > 0;
    long baseBytes = isFixed ? fixedBaseBytes : BASE_FLUSHES * memTableBytes;
    current = style.apply(new TreeShape(COMPACTION_TRIGGER, baseBytes, levelRatio, tableBytes));
  }

  @Override
  public CompactionStrategy get() {
    return current;
  }

  /**
   * Adapts the level sizes to a flush, unless it was unusually small.
   *
   * @param memoryBytes the size of its memtables
   * @param tableBytes the size of its tables
   * @param usualBytes the size at which memtables are flushed at present
   */
  public void onFlushed(long memoryBytes, long tableBytes, long usualBytes) {
    if (isFixed || tableBytes <= 0 || 2 * memoryBytes < usualBytes) {
      return;
    }
    double compressionRatio = (double) tableBytes / memoryBytes;
    long baseBytes = Math.max(1, (long) (compressionRatio * BASE_FLUSHES * usualBytes));
    TreeShape old = current.shape();
    if (Math.abs(baseBytes - old.baseBytes()) > old.baseBytes() / MIN_CHANGE_DIVISOR) {
      current = style.apply(new TreeShape(old.runs(), baseBytes, old.ratio(), old.fileBytes()));
    }
  }
}
