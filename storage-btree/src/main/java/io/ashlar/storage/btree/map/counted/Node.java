package io.ashlar.storage.btree.map.counted;

import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link CountedTree}: a sequence of items, which are entries in a {@link Leaf} and
 * children in an {@link InnerNode}. Items can be moved in blocks between two nodes of the same
 * kind. Splitting, borrowing and merging need no other operation.
 *
 * <p>Not thread-safe, like the whole tree.
 */
public abstract sealed class Node permits Leaf, InnerNode {
  /** Identifies this node in drawings. */
  public final int id;

  /** The number of items. */
  public int size;

  /** The prefixes of the items' keys, or null in a tree without prefixes. See {@link KeyOrder}. */
  public long @Nullable [] prefixes;

  public Node(int id, boolean hasPrefixes) {
    this.id = id;
    this.prefixes = hasPrefixes ? new long[0] : null;
  }

  /** Returns a new node of the same kind, without items. */
  public abstract Node emptySibling(int id);

  /**
   * Moves {@code count} items, starting at {@code from}, to {@code target} and inserts them at
   * {@code at}.
   */
  abstract void move(int from, int count, Node target, int at);

  /**
   * Returns the number of entries in or below the items from {@code from}, inclusive, to {@code
   * to}, exclusive.
   */
  public abstract int entries(int from, int to);

  /**
   * Returns the key of an item. The key of item 0 separates this node from its left neighbor.
   * {@link InnerNode} explains when an inner node has one.
   */
  public abstract @Nullable Object key(int index);

  /**
   * Returns how many unused slots contain a reference. It must be 0, otherwise removed objects
   * cannot be garbage-collected.
   */
  abstract int leftovers();

  /** Returns the number of references in an array from index {@code used} on. */
  static int leftovers(@Nullable Object[] array, int used) {
    int count = 0;
    for (int i = used; i < array.length; i++) {
      count += array[i] == null ? 0 : 1;
    }
    return count;
  }
}
