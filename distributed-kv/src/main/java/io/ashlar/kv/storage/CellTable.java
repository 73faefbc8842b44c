package io.ashlar.kv.storage;

import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A hash table from keys to cells that overwrites a cell in place. Not thread-safe.
 *
 * <p>In a {@code HashMap}, each write stores a new array in an old node. The garbage collector must
 * then copy every cell that was written since its last run, while all calls wait. Here an entry is
 * one array with a key and its cell, and a later cell of a similar size reuses it. Such a write
 * leaves nothing for the collector to copy.
 *
 * <p>Collisions are resolved by linear probing, and a removal closes its gap (Knuth, The Art of
 * Computer Programming, volume 3, section 6.4, algorithms L and R).
 *
 * <pre>
 * offset  size  field of an entry
 *      0     4  length of the key
 *      4     4  length of the cell
 *      8        key, cell, and what is left of a longer cell
 * </pre>
 */
public final class CellTable {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
  private static final int KEY_LENGTH_OFFSET = 0;
  private static final int CELL_LENGTH_OFFSET = 4;
  private static final int KEY_OFFSET = 8;
  private static final int MIN_SLOTS = 8;

  /** The header and padding of an entry's array. */
  private static final int ENTRY_OVERHEAD = 20;

  private static final int SLOT_BYTES = 8;
  private static final int CACHE_LINE_BYTES = 64;

  /** At most half of the slots are used. */
  private byte[] @Nullable [] entries = new byte[MIN_SLOTS][];

  /** The hash of each entry's key, so that a search reads no other entry. */
  private int[] hashes = new int[MIN_SLOTS];

  private int size;
  private long bytes;

  /** Keeps the compiler from removing a scan's prefetches. */
  @SuppressWarnings("UnusedVariable")
  private int touched;

  /** Returns the cell of a key, which is valid until the next change, or null. */
  @Nullable Cell get(byte[] key) {
    byte[] entry = entries[find(key, KeyLayout.hash(key))];
    return entry == null ? null : cellOf(entry);
  }

  private static Cell cellOf(byte[] entry) {
    return new Cell(entry, endOfKey(entry), (int) INT.get(entry, CELL_LENGTH_OFFSET));
  }

  /** Reads the first slot of a hash, as a prefetch. The result has no meaning. */
  public int touchSlot(int hash) {
    int slot = wrap(hash);
    return entries[slot] == null ? 0 : hashes[slot];
  }

  /** Reads the first cache lines of the entry with a hash. */
  public int touchEntry(int hash) {
    int slot = wrap(hash);
    while (hashes[slot] != hash && entries[slot] != null) {
      slot = wrap(slot + 1);
    }
    byte[] entry = entries[slot];
    return entry == null ? 0 : touch(entry);
  }

  private static int touch(byte[] entry) {
    return entry[Math.min(entry.length - 1, CACHE_LINE_BYTES)]
        + entry[Math.min(entry.length - 1, 2 * CACHE_LINE_BYTES)];
  }

  /** Stores a copy of a cell. */
  void put(byte[] key, Cell cell) {
    int hash = KeyLayout.hash(key);
    int slot = find(key, hash);
    byte[] entry = entries[slot];
    int length = KEY_OFFSET + key.length + cell.length;
    // Reuse the array unless it is too small, or more than a quarter of it would be wasted.
    if (entry == null || entry.length < length || entry.length - entry.length / 4 > length) {
      byte[] replaced = entry;
      entry = new byte[length];
      INT.set(entry, KEY_LENGTH_OFFSET, key.length);
      System.arraycopy(key, 0, entry, KEY_OFFSET, key.length);
      entries[slot] = entry;
      hashes[slot] = hash;
      size += replaced == null ? 1 : 0;
      bytes += length + (replaced == null ? ENTRY_OVERHEAD : -replaced.length);
    }
    INT.set(entry, CELL_LENGTH_OFFSET, cell.length);
    System.arraycopy(cell.array, cell.offset, entry, KEY_OFFSET + key.length, cell.length);
    if (size > entries.length / 2) {
      resize(2 * entries.length);
    }
  }

  /** Removes a key if it is present. */
  void remove(byte[] key) {
    int slot = find(key, KeyLayout.hash(key));
    if (entries[slot] != null) {
      removeAt(slot);
    }
  }

  /**
   * Removes a random entry of a table that is not empty. Each entry is equally likely. Taking the
   * next entry after a random slot would spare those in clusters, which would grow to hundreds.
   */
  void removeRandom(RandomGenerator random) {
    int slot = wrap(random.nextInt());
    while (entries[slot] == null) {
      slot = wrap(random.nextInt());
    }
    removeAt(slot);
  }

  /**
   * Implements {@link Shard#scan}. One pass groups the entries, and only visited leaves are sorted.
   */
  boolean scan(BitSet leaves, byte[] after, Shard.Visitor visitor) {
    if (size == 0) {
      return true;
    }
    List<@Nullable List<byte[]>> byLeaf =
        new ArrayList<>(Collections.nCopies(leaves.length(), null));
    for (int slot = 0; slot < hashes.length; slot++) {
      int leaf = hashes[slot] >>> KeyLayout.LEAF_SHIFT;
      if (entries[slot] != null && leaves.get(leaf)) {
        List<byte[]> group = byLeaf.get(leaf);
        if (group == null) {
          group = new ArrayList<>();
          byLeaf.set(leaf, group);
        }
        group.add(entries[slot]);
        touched += touch(entries[slot]); // In this short loop, the cache misses overlap.
      }
    }
    for (List<byte[]> group : byLeaf) {
      if (group != null && !visitInOrder(group, after, visitor)) {
        return false;
      }
    }
    return true;
  }

  private static boolean visitInOrder(List<byte[]> found, byte[] after, Shard.Visitor visitor) {
    found.sort((one, other) ->
        Arrays.compareUnsigned(one, KEY_OFFSET, endOfKey(one), other, KEY_OFFSET, endOfKey(other)));
    for (byte[] entry : found) {
      byte[] key = Arrays.copyOfRange(entry, KEY_OFFSET, endOfKey(entry));
      if (Arrays.compareUnsigned(key, after) > 0 && !visitor.visit(key, cellOf(entry))) {
        return false;
      }
    }
    return true;
  }

  /** Returns tables that divide the entries by the first bits of their hashes. */
  CellTable[] split(int count) {
    CellTable[] parts = Stream.generate(CellTable::new).limit(count).toArray(CellTable[]::new);
    for (int slot = 0; slot < entries.length; slot++) {
      byte[] entry = entries[slot];
      if (entry != null) {
        parts[((hashes[slot] >>> KeyLayout.LEAF_SHIFT) * count) >>> 8].put(
            Arrays.copyOfRange(entry, KEY_OFFSET, endOfKey(entry)), cellOf(entry));
      }
    }
    return parts;
  }

  int size() {
    return size;
  }

  /** Returns an estimate of the table's memory. */
  long bytes() {
    return bytes + (long) SLOT_BYTES * entries.length;
  }

  private static int endOfKey(byte[] entry) {
    return KEY_OFFSET + (int) INT.get(entry, KEY_LENGTH_OFFSET);
  }

  private int wrap(int slot) {
    return slot & (entries.length - 1);
  }

  /** Returns the slot of a key, or the empty slot where it belongs. */
  private int find(byte[] key, int hash) {
    for (int slot = wrap(hash); ; slot = wrap(slot + 1)) {
      byte[] entry = entries[slot];
      if (entry == null
          || (hashes[slot] == hash
              && Arrays.equals(entry, KEY_OFFSET, endOfKey(entry), key, 0, key.length))) {
        return slot;
      }
    }
  }

  private void removeAt(int removed) {
    size--;
    bytes -= Objects.requireNonNull(entries[removed]).length + ENTRY_OVERHEAD;
    int gap = removed;
    for (int slot = wrap(gap + 1); entries[slot] != null; slot = wrap(slot + 1)) {
      boolean searchCrossesGap = wrap(slot - hashes[slot]) >= wrap(slot - gap);
      if (searchCrossesGap) {
        entries[gap] = entries[slot];
        hashes[gap] = hashes[slot];
        gap = slot;
      }
    }
    entries[gap] = null;
    if (entries.length > MIN_SLOTS && size < entries.length / 8) {
      resize(entries.length / 2);
    }
  }

  private void resize(int slots) {
    byte[] @Nullable [] oldEntries = entries;
    int[] oldHashes = hashes;
    hashes = new int[slots];
    entries = new byte[slots][];
    for (int old = 0; old < oldEntries.length; old++) {
      if (oldEntries[old] != null) {
        int slot = wrap(oldHashes[old]);
        while (entries[slot] != null) {
          slot = wrap(slot + 1);
        }
        entries[slot] = oldEntries[old];
        hashes[slot] = oldHashes[old];
      }
    }
  }
}
