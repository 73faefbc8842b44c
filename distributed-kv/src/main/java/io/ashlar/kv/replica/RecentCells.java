package io.ashlar.kv.replica;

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
  /** A single cell may take this fraction of the memory, so that it cannot evict most others. */
  private static final int LARGEST_SHARE = 64;

  private final CellTable cells = new CellTable();
  private final long maxBytes;

  /** The seed is fixed, so that a simulation can be repeated. */
  private final SplittableRandom victims = new SplittableRandom(0);

  RecentCells(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns the cell of a key, or null if it is not cached. */
  byte @Nullable [] get(byte[] key) {
    return cells.get(key);
  }

  /** Adds the place where {@link #get} will look for a key to a prefetcher. */
  void expect(byte[] key, Prefetcher prefetcher) {
    prefetcher.add(cells, key);
  }

  /** Records the cell that the disk now has for a key. */
  void put(byte[] key, byte[] cell) {
    if (key.length + cell.length > maxBytes / LARGEST_SHARE) {
      invalidate(key);
      return;
    }
    cells.put(key, cell);
    while (cells.bytes() > maxBytes) {
      cells.removeRandom(victims);
    }
  }

  /** Removes the cell of a key, so that the next read goes to the disk. */
  void invalidate(byte[] key) {
    cells.remove(key);
  }
}
