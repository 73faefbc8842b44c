package io.ashlar.storage.btree.map.counted;

import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of a tree, node by node from left to right, and reports the first
 * violation.
 *
 * <ul>
 *   <li>order: the keys of a node are in ascending order
 *   <li>range: the keys are between the separators above the node
 *   <li>prefix: each key is stored with its prefix
 *   <li>fill: no node exceeds its maximum size, and all nodes except the root are at least half
 *       full. Nodes at the right edge are exempt if the tree is split there
 *   <li>depth: all leaves have the same distance from the root
 *   <li>count: inner nodes store the correct number of entries below each child except the last
 *   <li>links: the leaves are linked in order, in both directions
 *   <li>leftover: unused slots contain no references
 * </ul>
 */
@SuppressWarnings("ReferenceEquality") // nodes are compared by identity
public final class TreeVerifier {
  private final CountedTree tree;
  private final KeyOrder order;

  /** The last leaf that was checked. */
  private @Nullable Leaf previous;

  public TreeVerifier(CountedTree tree, KeyOrder order) {
    this.tree = tree;
    this.order = order;
  }

  public void verify() {
    int entries = verify(tree.root, /* level= */ 1, /* low= */ null, /* high= */ null);
    if (entries != tree.size) {
      throw broken("count", tree.root, entries + " entries in a tree of size " + tree.size);
    }
    if (previous != tree.last || tree.last.next != null) {
      throw broken("links", tree.last, "last leaf is not the rightmost");
    }
  }

  /** Returns the number of entries in or below a node. */
  private int verify(
      Node node,
      int level,
      @Nullable Bound<@Nullable Object> low,
      @Nullable Bound<@Nullable Object> high) {
    verifyFill(node, high == null);
    verifyKeys(node, low, high);
    if (node.leftovers() > 0) {
      throw broken("leftover", node, node.leftovers() + " references in unused slots");
    }
    if (node instanceof InnerNode inner) {
      return verifyChildren(inner, level, low, high);
    }
    Leaf leaf = (Leaf) node;
    if (level != tree.height) {
      throw broken("depth", leaf, "leaf at level " + level + " of " + tree.height);
    }
    if (leaf.previous != previous || (previous != null && previous.next != leaf)) {
      throw broken("links", leaf, "not linked with the leaf to its left");
    }
    previous = leaf;
    return leaf.size;
  }

  @SuppressWarnings("NullAway") // the comparator may support null keys
  private int verifyChildren(
      InnerNode node,
      int level,
      @Nullable Bound<@Nullable Object> low,
      @Nullable Bound<@Nullable Object> high) {
    int entries = 0;
    int last = node.size - 1;
    for (int i = 0; i <= last; i++) {
      Bound<@Nullable Object> from = i == 0 ? low : new Bound<>(node.key(i), /* inclusive= */ true);
      Bound<@Nullable Object> to =
          i == last ? high : new Bound<>(node.key(i + 1), /* inclusive= */ false);
      int childEntries = verify(node.children[i], level + 1, from, to);
      if (i < last && node.counts[i] != childEntries) {
        throw broken(
            "count",
            node,
            "child " + i + " has " + childEntries + " entries, but its count is " + node.counts[i]);
      }
      entries += childEntries;
    }
    return entries;
  }

  private void verifyFill(Node node, boolean atRightEdge) {
    int minSize = tree.limits.minSize(node);
    if (node == tree.root) {
      minSize = node instanceof InnerNode ? 2 : 0;
    } else if (atRightEdge && tree.limits.splitsAtRightEdge()) {
      minSize = node instanceof InnerNode ? 2 : 1;
    }
    int maxSize = tree.limits.maxSize(node);
    if (node.size < minSize || node.size > maxSize) {
      throw broken("fill", node, node.size + " items, must be " + minSize + " to " + maxSize);
    }
  }

  private void verifyKeys(
      Node node, @Nullable Bound<@Nullable Object> low, @Nullable Bound<@Nullable Object> high) {
    int first = node instanceof InnerNode ? 1 : 0;
    for (int i = first; i < node.size; i++) {
      Object key = node.key(i);
      if (node.prefixes != null && node.prefixes[i] != order.prefix(key)) {
        throw broken("prefix", node, "key " + i + " has another prefix: " + key);
      }
      if (i > first && order.compare(node.key(i - 1), key) >= 0) {
        throw broken("order", node, "key " + i + " is not above the one before: " + key);
      }
    }
    if (node.size > first) {
      if (low != null && order.compare(low.key(), node.key(first)) > 0) {
        throw broken("range", node, "first key is below the separator " + low.key());
      }
      if (high != null && order.compare(node.key(node.size - 1), high.key()) >= 0) {
        throw broken("range", node, "last key is not below the separator " + high.key());
      }
    }
  }

  private static IllegalStateException broken(String invariant, Node node, String detail) {
    return new IllegalStateException(
        "invariant '" + invariant + "' is broken in node " + node.id + ": " + detail);
  }
}
