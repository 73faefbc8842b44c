package io.ashlar.storage.btree.counted;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A leaf with primitive keys and values. The prefixes are the keys. */
public final class LongLeaf extends Leaf {
  public long[] values = new long[0];

  public LongLeaf(int id) {
    super(id, true);
  }

  public long[] keys() {
    return Objects.requireNonNull(prefixes);
  }

  public void insert(int at, long key, long value) {
    open(at, 1);
    keys()[at] = key;
    values[at] = value;
  }

  /** Allocates the final capacity for a leaf that will be filled completely. */
  public void reserve(int entries) {
    prefixes = new long[entries];
    values = new long[entries];
  }

  @Override
  public void remove(int at, int count) {
    prefixes = Slots.close(keys(), size, at, count);
    values = Slots.close(values, size, at, count);
    size -= count;
  }

  @Override
  void move(int from, int count, Node target, int at) {
    LongLeaf to = (LongLeaf) target;
    to.open(at, count);
    System.arraycopy(keys(), from, to.keys(), at, count);
    System.arraycopy(values, from, to.values, at, count);
    remove(from, count);
  }

  private void open(int at, int count) {
    prefixes = Slots.open(keys(), size, at, count);
    values = Slots.open(values, size, at, count);
    size += count;
  }

  @Override
  public LongLeaf emptySibling(int id) {
    return new LongLeaf(id);
  }

  @Override
  public @Nullable Object key(int index) {
    return keys()[index];
  }

  @Override
  int leftovers() {
    return 0;
  }
}
