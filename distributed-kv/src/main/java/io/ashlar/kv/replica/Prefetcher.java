package io.ashlar.kv.replica;

/**
 * Loads the entries of several keys into the processor's cache before they are looked up. Not
 * thread-safe.
 *
 * <p>A lookup in a large table waits for main memory twice: for the slot, and then for the entry.
 * Lookups between other work wait one after another. Here, a short loop reads the slots of all keys
 * and a second one reads their entries, so the processor overlaps the waits. This is group
 * prefetching (S. Chen, A. Ailamaki, P. Gibbons and T. Mowry, <i>Improving Hash Join Performance
 * through Prefetching</i>, 2004), with plain reads because Java has no prefetch instruction.
 */
public final class Prefetcher {
  private static final int GROUP = 32;

  private final CellTable[] tables = new CellTable[GROUP];
  private final int[] hashes = new int[GROUP];
  private int size;

  /** Keeps the compiler from removing the reads. */
  @SuppressWarnings("UnusedVariable")
  private int sink;

  /** Adds a key to the group, and loads the group if it is full. */
  void add(CellTable table, byte[] key) {
    tables[size] = table;
    hashes[size] = CellTable.hash(key);
    if (++size == GROUP) {
      load();
    }
  }

  /** Loads the keys that were added since the last time. */
  void load() {
    int sum = 0;
    for (int i = 0; i < size; i++) {
      sum += tables[i].touchSlot(hashes[i]);
    }
    for (int i = 0; i < size; i++) {
      sum += tables[i].touchEntry(hashes[i]);
    }
    sink = sum;
    size = 0;
  }
}
