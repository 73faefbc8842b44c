package io.ashlar.storage.btree;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A leaf with primitive keys and values. The heads are the keys. */
final class LongLeaf extends Leaf {
  long[] values = new long[0];

  LongLeaf(int id) {
    super(id, true);
  }

  long[] keys() {
    return Objects.requireNonNull(prefixes);
  }

  void insert(int at, long key, long value) {
    open(at, 1);
    keys()[at] = key;
    values[at] = value;
  }

  /** Allocates the final capacity for a leaf that will be filled completely. */
  void reserve(int entries) {
    prefixes = new long[entries];
    values = new long[entries];
  }

  @Override
  void remove(int at, int count) {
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
  LongLeaf emptySibling(int id) {
    return new LongLeaf(id);
  }

  @Override
  @Nullable Object key(int index) {
    return keys()[index];
  }

  @Override
  int leftovers() {
    return 0;
  }
}
