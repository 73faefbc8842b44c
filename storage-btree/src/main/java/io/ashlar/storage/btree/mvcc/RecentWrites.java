package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.PageLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's entries in the order in which they were written. Keeping them sorted would cost a
 * cache miss for each level of a search tree. They are sorted once instead, which costs almost
 * nothing if they ascend. Not thread-safe.
 */
final class RecentWrites {
  /** So few entries are searched and sorted directly. */
  private static final int FEW = 8;

  /** It is comparable, so that a hash map stays fast even if many keys have the same hash. */
  private static final class Key implements Comparable<Key> {
    /** Mixes the bits of a checksum, whose patterns would otherwise fill a few buckets. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final byte[] bytes;
    private final int hash;

    Key(byte[] bytes) {
      this.bytes = bytes;
      CRC32C checksum = new CRC32C(); // Arrays.hashCode has many collisions among encoded numbers.
      checksum.update(bytes);
      hash = (int) ((checksum.getValue() * GOLDEN_RATIO) >>> Integer.SIZE);
    }

    @Override
    public int compareTo(Key other) {
      return Keys.ORDER.compare(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private final List<Cell> cells = new ArrayList<>(2);

  /** Whether the keys are distinct and ascending. */
  private boolean isSorted = true;

  /** The last entry of each key among the first {@link #indexed} ones. Only lookups extend it. */
  private Map<Key, Cell> index = Map.of();

  private int indexed;

  void add(Cell entry) {
    isSorted &= cells.isEmpty() || Keys.isBelow(cells.getLast().key(), entry.key());
    cells.add(entry);
  }

  /** Returns the last entry of a key, or null. */
  @Nullable Cell find(byte[] key) {
    if (cells.size() <= FEW) {
      for (int i = cells.size() - 1; i >= 0; i--) {
        if (Arrays.equals(cells.get(i).key(), key)) {
          return cells.get(i);
        }
      }
      return null;
    }
    if (indexed == 0) {
      index = new HashMap<>();
    }
    for (; indexed < cells.size(); indexed++) {
      index.put(new Key(cells.get(indexed).key()), cells.get(indexed));
    }
    return index.get(new Key(key));
  }

  /** Returns all entries, of which a later one replaces an earlier one with the same key. */
  List<Cell> cells() {
    return cells;
  }

  /** Sorts the entries, and removes those that were overwritten. */
  void sort() {
    if (isSorted) {
      return;
    }
    dropIndex();
    if (cells.size() > FEW) {
      sortByAbbreviatedKeys();
    }
    // The sort is stable, so the last entry of a key comes last.
    cells.sort((left, right) -> Arrays.compareUnsigned(left.key(), right.key()));
    int kept = 0;
    for (int i = 0; i < cells.size(); i++) {
      if (i + 1 == cells.size() || !Arrays.equals(cells.get(i).key(), cells.get(i + 1).key())) {
        cells.set(kept++, cells.get(i));
      }
    }
    cells.subList(kept, cells.size()).clear();
    isSorted = true;
  }

  /**
   * Sorts the entries by four bytes after their common prefix, and keeps the order of equal ones.
   * This sorts numbers in one array, and leaves little for the sort that must visit each key.
   */
  private void sortByAbbreviatedKeys() {
    Cell[] unsorted = cells.toArray(Cell[]::new);
    int prefix = Integer.MAX_VALUE;
    for (Cell cell : unsorted) {
      prefix = Math.min(prefix, PageLayout.commonPrefix(unsorted[0].key(), cell.key()));
    }
    long[] order = new long[unsorted.length];
    for (int i = 0; i < order.length; i++) {
      int signed = PageLayout.abbreviate(unsorted[i].key(), prefix) ^ Integer.MIN_VALUE;
      order[i] = ((long) signed << Integer.SIZE) | i;
    }
    Arrays.sort(order);
    for (int i = 0; i < order.length; i++) {
      cells.set(i, unsorted[(int) order[i]]);
    }
  }

  void clear() {
    cells.clear();
    isSorted = true;
    dropIndex();
  }

  private void dropIndex() {
    index = Map.of();
    indexed = 0;
  }
}
