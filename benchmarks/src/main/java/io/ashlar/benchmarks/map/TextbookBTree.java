package io.ashlar.benchmarks.map;

import org.jspecify.annotations.Nullable;

/**
 * The B-tree of Bayer and McCreight (1972). Unlike in a B+tree, inner nodes hold entries too, each
 * entry is stored once, and leaves have no links. A lookup may therefore end before it reaches a
 * leaf, but a range query must move up and down the tree. Nodes are split on the way down.
 */
final class TextbookBTree implements MeasuredIndex {
  private static final int MAX_KEYS = 63;

  private static final Node[] NO_CHILDREN = {};

  private static final class Node {
    final Long[] keys = new Long[MAX_KEYS];
    final Long[] values = new Long[MAX_KEYS];
    final boolean leaf;
    final Node[] children;
    int size;

    Node(boolean leaf) {
      this.leaf = leaf;
      children = leaf ? NO_CHILDREN : new Node[MAX_KEYS + 1];
    }

    /** Returns the position of the first key that is not less than the given one. */
    int find(long key) {
      int from = 0;
      int to = size;
      while (from < to) {
        int middle = (from + to) >>> 1;
        if (keys[middle] < key) {
          from = middle + 1;
        } else {
          to = middle;
        }
      }
      return from;
    }

    void insert(int at, Long key, Long value, @Nullable Node right) {
      System.arraycopy(keys, at, keys, at + 1, size - at);
      System.arraycopy(values, at, values, at + 1, size - at);
      keys[at] = key;
      values[at] = value;
      if (right != null) {
        System.arraycopy(children, at + 1, children, at + 2, size - at);
        children[at + 1] = right;
      }
      size++;
    }
  }

  private Node root = new Node(true);

  @Override
  public void put(Long key, Long value) {
    if (root.size == MAX_KEYS) {
      Node old = root;
      root = new Node(false);
      root.children[0] = old;
      split(root, 0);
    }
    Node node = root;
    while (true) {
      int at = node.find(key);
      if (at < node.size && node.keys[at].equals(key)) {
        node.values[at] = value;
        return;
      }
      if (node.leaf) {
        node.insert(at, key, value, null);
        return;
      }
      if (node.children[at].size == MAX_KEYS) {
        split(node, at);
      } else {
        node = node.children[at];
      }
    }
  }

  /**
   * Splits a full child and moves its middle entry to the parent. A B+tree would copy a leaf's key
   * instead.
   */
  private static void split(Node parent, int index) {
    Node left = parent.children[index];
    Node right = new Node(left.leaf);
    int middle = MAX_KEYS / 2;
    right.size = MAX_KEYS - middle - 1;
    System.arraycopy(left.keys, middle + 1, right.keys, 0, right.size);
    System.arraycopy(left.values, middle + 1, right.values, 0, right.size);
    if (!left.leaf) {
      System.arraycopy(left.children, middle + 1, right.children, 0, right.size + 1);
    }
    left.size = middle;
    parent.insert(index, left.keys[middle], left.values[middle], right);
  }

  @Override
  public @Nullable Long get(Long key) {
    Node node = root;
    while (true) {
      int at = node.find(key);
      if (at < node.size && node.keys[at].equals(key)) {
        return node.values[at];
      }
      if (node.leaf) {
        return null;
      }
      node = node.children[at];
    }
  }

  @Override
  public long sum(Long from, Long to) {
    return sum(root, from, to);
  }

  private static long sum(Node node, long from, long to) {
    long sum = 0;
    int at = node.find(from);
    while (true) {
      if (!node.leaf) {
        sum += sum(node.children[at], from, to);
      }
      if (at == node.size || node.keys[at] >= to) {
        return sum;
      }
      sum += node.values[at++];
    }
  }
}
