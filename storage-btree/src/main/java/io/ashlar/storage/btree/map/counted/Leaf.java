package io.ashlar.storage.btree.map.counted;

import org.jspecify.annotations.Nullable;

/** A node with entries. All leaves are linked in the order of their keys. */
public abstract non-sealed class Leaf extends Node {
  public @Nullable Leaf next;
  public @Nullable Leaf previous;

  Leaf(int id, boolean hasPrefixes) {
    super(id, hasPrefixes);
  }

  /** Inserts this new leaf into the list, directly after {@code left}. */
  public final void linkAfter(Leaf left) {
    next = left.next;
    previous = left;
    if (next != null) {
      next.previous = this;
    }
    left.next = this;
  }

  /** Removes this leaf from the list. */
  final void unlink() {
    join(previous, next);
    next = null;
    previous = null;
  }

  /** Links two leaves directly, skipping any leaves between them. */
  static void join(@Nullable Leaf left, @Nullable Leaf right) {
    if (left != null) {
      left.next = right;
    }
    if (right != null) {
      right.previous = left;
    }
  }

  @Override
  public final int entries(int from, int to) {
    return to - from;
  }

  /** Removes {@code count} entries, starting at {@code at}. */
  abstract void remove(int at, int count);
}
