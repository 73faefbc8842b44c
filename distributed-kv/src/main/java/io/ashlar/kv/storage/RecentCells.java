package io.ashlar.kv.storage;

import io.ashlar.kv.version.Cell;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the cells that were recently written to disk. Not thread-safe.
 *
 * <p>A replica reads the stored cell before each write, because it has to merge the two. In an LSM
 * tree that read costs more than the write. The cache answers it for keys that are written often.
 * When the cache is full it evicts random entries, which needs no bookkeeping on a hit.
 */
final class RecentCells {
  /**
   * A cell is cached only up to the cache size divided by this number, so that it cannot evict most
   * other cells.
   */
  private static final int MAX_CELL_DIVISOR = 64;

  private final long maxBytes;
  private CellTable cells = new CellTable();

  /** The seed is fixed, so that a simulation can be repeated. */
  private final SplittableRandom victims = new SplittableRandom(0);

  RecentCells(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the cell of a key, which is valid until the next change, or null if it is not cached.
   */
  @Nullable Cell get(byte[] key) {
    return cells.get(key);
  }

  /** Records the cell that the disk now has for a key; null if it has none. */
  void put(byte[] key, @Nullable Cell cell) {
    if (cell == null || key.length + cell.length > maxBytes / MAX_CELL_DIVISOR) {
      cells.remove(key);
      return;
    }
    cells.put(key, cell);
    while (cells.bytes() > maxBytes) {
      cells.removeRandom(victims);
    }
  }

  CellTable table() {
    return cells;
  }

  void clear() {
    cells = new CellTable();
  }
}
