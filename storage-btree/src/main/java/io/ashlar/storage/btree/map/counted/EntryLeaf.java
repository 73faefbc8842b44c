package io.ashlar.storage.btree.map.counted;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A leaf with object keys and values. Each value is adjacent to its key, so that a successful
 * lookup touches only one cache line of both.
 */
public final class EntryLeaf extends Leaf {
  /** Key 0, value 0, key 1, value 1, ... */
  public @Nullable Object[] pairs = new Object[0];

  public EntryLeaf(int id, boolean hasPrefixes) {
    super(id, hasPrefixes);
  }

  /** Allocates the final capacity for a leaf that will be filled completely. */
  public void reserve(int entries) {
    pairs = new Object[2 * entries];
    if (prefixes != null) {
      prefixes = new long[entries];
    }
  }

  /**
   * Adds the next entries, at most {@code maxEntries}, to this new leaf, without their prefixes.
   */
  public void take(Iterator<? extends Map.Entry<?, ?>> entries, int maxEntries) {
    @Nullable Object[] taken = new Object[2 * maxEntries];
    int end = 0;
    while (end < taken.length && entries.hasNext()) {
      Map.Entry<?, ?> entry = entries.next();
      taken[end] = entry.getKey();
      taken[end + 1] = entry.getValue();
      end += 2;
    }
    pairs = end < taken.length ? Arrays.copyOf(taken, end) : taken;
    size = end / 2;
  }

  @Override
  public @Nullable Object key(int index) {
    return pairs[2 * index];
  }

  public @Nullable Object value(int index) {
    return pairs[2 * index + 1];
  }

  /** Sets a value and returns the old one. */
  public @Nullable Object setValue(int index, @Nullable Object value) {
    Object old = pairs[2 * index + 1];
    pairs[2 * index + 1] = value;
    return old;
  }

  /** Adds an entry at the end. With reserved capacity, this only writes the entry. */
  public void add(@Nullable Object key, long prefix, @Nullable Object value) {
    int at = size;
    if (2 * at >= pairs.length || (prefixes != null && at >= prefixes.length)) {
      insert(at, key, prefix, value);
      return;
    }
    if (prefixes != null) {
      prefixes[at] = prefix;
    }
    pairs[2 * at] = key;
    pairs[2 * at + 1] = value;
    size = at + 1;
  }

  public void insert(int at, @Nullable Object key, long prefix, @Nullable Object value) {
    open(at, 1);
    if (prefixes != null) {
      prefixes[at] = prefix;
    }
    pairs[2 * at] = key;
    pairs[2 * at + 1] = value;
  }

  @Override
  public void remove(int at, int count) {
    if (prefixes != null) {
      prefixes = Slots.close(prefixes, size, at, count);
    }
    pairs = Slots.close(pairs, 2 * size, 2 * at, 2 * count);
    size -= count;
  }

  @Override
  void move(int from, int count, Node target, int at) {
    EntryLeaf to = (EntryLeaf) target;
    to.open(at, count);
    if (prefixes != null && to.prefixes != null) {
      System.arraycopy(prefixes, from, to.prefixes, at, count);
    }
    System.arraycopy(pairs, 2 * from, to.pairs, 2 * at, 2 * count);
    remove(from, count);
  }

  private void open(int at, int count) {
    if (prefixes != null) {
      prefixes = Slots.open(prefixes, size, at, count);
    }
    pairs = Slots.open(pairs, 2 * size, 2 * at, 2 * count);
    size += count;
  }

  @Override
  public EntryLeaf emptySibling(int id) {
    return new EntryLeaf(id, prefixes != null);
  }

  @Override
  int leftovers() {
    return leftovers(pairs, 2 * size);
  }
}
