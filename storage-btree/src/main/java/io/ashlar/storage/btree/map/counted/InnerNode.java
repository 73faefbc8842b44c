package io.ashlar.storage.btree.map.counted;

import org.jspecify.annotations.Nullable;

/**
 * A node with children. For each child it stores the key that separates the child from its left
 * neighbor, and the number of entries below it.
 *
 * <p>Two slots are unused. Each makes a frequent case cheap or a rare one simple:
 *
 * <ul>
 *   <li>The key of the first child. The key that separates it from its left neighbor is in a node
 *       further up. While children move between neighbors, that key is moved down into this slot.
 *       Afterwards the key that then separates the two neighbors is moved up from it. A separator
 *       therefore <em>moves</em> up when an inner node is split, whereas one from a leaf is copied.
 *   <li>The count of the last child. If it is needed, it can be derived from the count of this
 *       node. An ascending load, which always adds to the last child of the last child, therefore
 *       has no counts to update.
 * </ul>
 */
public final class InnerNode extends Node {
  public @Nullable Object[] keys = new Object[0];
  public Node[] children = new Node[0];
  public int[] counts = new int[0];

  InnerNode(int id, boolean hasPrefixes) {
    super(id, hasPrefixes);
  }

  /** Returns the index of the child that contains the entry with the given rank. */
  int childAt(int rank) {
    int child = 0;
    for (int remaining = rank; child < size - 1 && remaining >= counts[child]; child++) {
      remaining -= counts[child];
    }
    return child;
  }

  @Override
  public int entries(int from, int to) {
    int sum = 0;
    for (int i = from; i < to; i++) {
      sum += counts[i];
    }
    return sum;
  }

  /** Sets the count of the last child, derived from the count of this node. */
  void settleLastCount(int total) {
    counts[size - 1] = total - entries(0, size - 1);
  }

  /** Inserts a non-empty child at {@code at}. The caller sets its count. */
  void insertChild(int at, Node child) {
    open(at, 1);
    children[at] = child;
    if (at > 0) {
      liftKey(at);
    }
  }

  /** Adds a child at the end, with its key and count, even in the slots that are usually unused. */
  void addWithLowKey(Node child) {
    open(size, 1);
    children[size - 1] = child;
    counts[size - 1] = child.entries(0, child.size);
    liftKey(size - 1);
  }

  void removeChildren(int at, int count) {
    close(at, count);
    keys[0] = null;
  }

  /**
   * Moves the items of child {@code i} from {@code keep} on to {@code fresh}, which becomes its
   * right neighbor.
   */
  void split(int i, int keep, Node fresh) {
    Node child = children[i];
    int total = counts[i];
    int kept = child.entries(0, keep);
    child.move(keep, child.size - keep, fresh, 0);
    insertChild(i + 1, fresh);
    counts[i] = kept;
    counts[i + 1] = total - kept;
  }

  /**
   * Moves the first {@code count} items of child {@code i + 1}, possibly all, to the end of child
   * {@code i}.
   */
  void shiftLeft(int i, int count) {
    Node left = children[i];
    Node right = children[i + 1];
    lowerKey(i);
    int moved = count == right.size ? counts[i + 1] : right.entries(0, count);
    right.move(0, count, left, left.size);
    counts[i] += moved;
    counts[i + 1] -= moved;
    if (right.size > 0) {
      liftKey(i + 1);
    }
  }

  /**
   * Moves the last {@code count} items of child {@code i} to the beginning of child {@code i + 1}.
   */
  void shiftRight(int i, int count) {
    Node left = children[i];
    lowerKey(i);
    int moved = left.entries(left.size - count, left.size);
    left.move(left.size - count, count, children[i + 1], 0);
    counts[i] -= moved;
    counts[i + 1] += moved;
    liftKey(i + 1);
  }

  /**
   * Fills the unused slots of children {@code i} and {@code i + 1}, so that items can be moved
   * between them.
   */
  private void lowerKey(int i) {
    if (children[i] instanceof InnerNode left && children[i + 1] instanceof InnerNode right) {
      left.settleLastCount(counts[i]);
      right.keys[0] = keys[i + 1];
      if (prefixes != null && right.prefixes != null) {
        right.prefixes[0] = prefixes[i + 1];
      }
    }
  }

  /** Moves the key that separates child {@code i} from its left neighbor up from that child. */
  private void liftKey(int i) {
    Node child = children[i];
    keys[i] = child.key(0);
    if (prefixes != null && child.prefixes != null) {
      prefixes[i] = child.prefixes[0];
    }
    if (child instanceof InnerNode inner) {
      inner.keys[0] = null;
    }
  }

  @Override
  void move(int from, int count, Node target, int at) {
    InnerNode to = (InnerNode) target;
    to.open(at, count);
    if (prefixes != null && to.prefixes != null) {
      System.arraycopy(prefixes, from, to.prefixes, at, count);
    }
    System.arraycopy(keys, from, to.keys, at, count);
    System.arraycopy(children, from, to.children, at, count);
    System.arraycopy(counts, from, to.counts, at, count);
    close(from, count);
  }

  private void open(int at, int count) {
    if (prefixes != null) {
      prefixes = Slots.open(prefixes, size, at, count);
    }
    keys = Slots.open(keys, size, at, count);
    children = Slots.open(children, size, at, count);
    counts = Slots.open(counts, size, at, count);
    size += count;
  }

  private void close(int at, int count) {
    if (prefixes != null) {
      prefixes = Slots.close(prefixes, size, at, count);
    }
    keys = Slots.close(keys, size, at, count);
    children = Slots.close(children, size, at, count);
    counts = Slots.close(counts, size, at, count);
    size -= count;
  }

  @Override
  public InnerNode emptySibling(int id) {
    return new InnerNode(id, prefixes != null);
  }

  @Override
  public @Nullable Object key(int index) {
    return keys[index];
  }

  @Override
  int leftovers() {
    return leftovers(keys, size) + leftovers(children, size) + (keys[0] == null ? 0 : 1);
  }
}
