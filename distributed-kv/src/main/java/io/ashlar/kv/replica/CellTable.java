package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.KeyLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A hash table from keys to cells that overwrites a cell in place. Not thread-safe.
 *
 * <p>In a {@code HashMap}, each write stores a new array in an old node. The garbage collector must
 * then copy every cell that was written since its last run, while all calls wait. Here an entry is
 * one array with a key and its cell, and a later cell of a similar size reuses it. Such a write
 * leaves nothing for the collector to copy. In return, {@link #get} has to copy the cell.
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
final class CellTable {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
  private static final int KEY_LENGTH = 0;
  private static final int CELL_LENGTH = 4;
  private static final int KEY = 8;
  private static final int FIRST_SLOTS = 8;

  /** The header and padding of an entry's array, and its share of the slots. */
  private static final int ENTRY_OVERHEAD = 48;

  /** At most half of the slots are used. */
  private byte[] @Nullable [] entries = new byte[FIRST_SLOTS][];

  /** The hash of each entry's key, so that a search reads no other entry. */
  private int[] hashes = new int[FIRST_SLOTS];

  private int size;
  private long bytes;

  /** Returns a copy of the cell of a key, or null if the key is absent. */
  byte @Nullable [] get(byte[] key) {
    byte[] entry = entries[find(key, hash(key))];
    if (entry == null) {
      return null;
    }
    int start = KEY + key.length;
    return Arrays.copyOfRange(entry, start, start + (int) INT.get(entry, CELL_LENGTH));
  }

  /** Reads the first slot of a hash for the {@link Prefetcher}. The result has no meaning. */
  int touchSlot(int hash) {
    int slot = wrap(hash);
    return entries[slot] == null ? 0 : hashes[slot];
  }

  /** Reads the start, middle and end of the entry in that slot, which is all of a small one. */
  int touchEntry(int hash) {
    byte[] entry = entries[wrap(hash)];
    return entry == null ? 0 : entry[entry.length / 2] + entry[entry.length - 1];
  }

  /** Stores a copy of a cell. */
  void put(byte[] key, byte[] cell) {
    int hash = hash(key);
    int slot = find(key, hash);
    byte[] entry = entries[slot];
    int length = KEY + key.length + cell.length;
    if (entry == null || entry.length < length || entry.length / 2 > length) {
      byte[] replaced = entry;
      entry = new byte[length];
      INT.set(entry, KEY_LENGTH, key.length);
      System.arraycopy(key, 0, entry, KEY, key.length);
      entries[slot] = entry;
      hashes[slot] = hash;
      size += replaced == null ? 1 : 0;
      bytes += length + (replaced == null ? ENTRY_OVERHEAD : -replaced.length);
    }
    INT.set(entry, CELL_LENGTH, cell.length);
    System.arraycopy(cell, 0, entry, KEY + key.length, cell.length);
    if (size > entries.length / 2) {
      grow();
    }
  }

  /** Removes a key if it is present. */
  void remove(byte[] key) {
    int slot = find(key, hash(key));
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

  /** Returns copies of all keys, in no particular order. */
  byte[][] keys() {
    byte[][] keys = new byte[size][];
    int count = 0;
    for (byte[] entry : entries) {
      if (entry != null) {
        keys[count++] = Arrays.copyOfRange(entry, KEY, endOfKey(entry));
      }
    }
    return keys;
  }

  /** Returns an estimate of the memory that the entries use. */
  long bytes() {
    return bytes;
  }

  /** Returns the low half of the hash. All keys of a partition have similar high halves. */
  static int hash(byte[] key) {
    return (int) KeyLayout.hash(key);
  }

  private static int endOfKey(byte[] entry) {
    return KEY + (int) INT.get(entry, KEY_LENGTH);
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
              && Arrays.equals(entry, KEY, endOfKey(entry), key, 0, key.length))) {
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
  }

  private void grow() {
    byte[] @Nullable [] oldEntries = entries;
    int[] oldHashes = hashes;
    int[] newHashes = new int[2 * oldHashes.length];
    entries = new byte[newHashes.length][];
    hashes = newHashes;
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
