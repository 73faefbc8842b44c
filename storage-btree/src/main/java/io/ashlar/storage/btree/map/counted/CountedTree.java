package io.ashlar.storage.btree.map.counted;

import io.ashlar.storage.btree.picture.StepListener;
import io.ashlar.storage.btree.picture.TreeStep;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The structure of a B+tree: how nodes split, borrow and merge. It is independent of the type of
 * the keys. The code that searches, inserts and removes reports which child has grown or shrunk.
 *
 * <p>All entries are in the leaves, which all have the same distance from the root (Bayer and
 * McCreight 1972; the variant with all entries in linked leaves is Comer's "B+-tree", 1979, section
 * 3). A node with one item too many is split. This adds a separator to its parent, which may have
 * to be split as well, and so on. Only a new root adds a level. A node that is less than half full
 * borrows from the fuller of its neighbors under the same parent. If that neighbor cannot spare any
 * items, the two are merged, and the parent has one child less.
 *
 * <p>Extensions of the textbook algorithm:
 *
 * <ul>
 *   <li>Inner nodes count the entries below each child. Finding the entry with a given rank, or the
 *       rank of a given key, therefore takes one descent.
 *   <li>A key greater than all others is added directly to the last leaf. If that leaf is full, it
 *       stays full, and the key starts a new leaf. Splitting in the middle would leave every leaf
 *       half empty after an ascending load.
 *   <li>Optionally, a full node first passes items to a neighbor, and only if that is full as well
 *       are the two split into three (Knuth's B*-tree, The Art of Computer Programming 3, 6.2.4).
 *       Nodes are then 81% full instead of 69%.
 *   <li>A range is removed by dropping whole subtrees and then rebalancing both edges of the gap.
 * </ul>
 *
 * <p>Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // nodes are compared by identity
public final class CountedTree {
  /** A full node shares with a neighbor only if more than an eighth of that neighbor is free. */
  private static final int MIN_FREE_DIVISOR = 8;

  public final NodeLimits limits;
  public Node root;
  public Leaf last;
  public int size;

  /** The number of levels, including the leaves. */
  public int height = 1;

  /** Counts the changes to the set of keys, which invalidate iterators. */
  public int modifications;

  public @Nullable StepListener listener;
  private int lastId;

  public CountedTree(NodeLimits limits, Leaf emptyLeaf) {
    this.limits = limits;
    this.root = emptyLeaf;
    this.last = emptyLeaf;
    this.lastId = emptyLeaf.id;
  }

  /** Returns a new id for a node in this tree. */
  public int newId() {
    return ++lastId;
  }

  /** Replaces all nodes with one empty leaf. */
  public void reset(Leaf emptyLeaf) {
    root = emptyLeaf;
    last = emptyLeaf;
    size = 0;
    height = 1;
    modifications++;
  }

  /** Returns the position of the entry with the given rank, 0 for the first. */
  public Place placeAt(int rank) {
    Node node = root;
    int remaining = rank;
    while (node instanceof InnerNode inner) {
      int child = inner.childAt(remaining);
      remaining -= inner.entries(0, child);
      node = inner.children[child];
    }
    return new Place((Leaf) node, remaining);
  }

  /** The position of an entry, valid until the next change to the tree. */
  public record Place(Leaf leaf, int index) {}

  /**
   * Updates the counts after an entry was added below child {@code i}, and splits the child if it
   * is too large.
   */
  public void added(InnerNode parent, int i) {
    parent.counts[i]++;
    Node child = parent.children[i];
    if (child.size > limits.maxSize(child)) {
      splitOrShare(parent, i);
    }
  }

  /**
   * Updates the counts after an entry was removed below child {@code i}, and refills the child if
   * it is too small.
   */
  public void removed(InnerNode parent, int i) {
    parent.counts[i]--;
    Node child = parent.children[i];
    if (child.size < limits.minSize(child)) {
      refill(parent, i);
    }
  }

  /** Adds a level if the root is too large, and removes levels with only one child. */
  public void settleRoot() {
    if (root.size > limits.maxSize(root)) {
      splitOrShare(growRoot(), 0);
    }
    while (root instanceof InnerNode top && top.size == 1) {
      root = top.children[0];
      height--;
      report(TreeStep.Kind.ROOT_SHRINK, root, top);
    }
  }

  private InnerNode growRoot() {
    InnerNode top = new InnerNode(newId(), root.prefixes != null);
    top.insertChild(0, root);
    Node child = root;
    root = top;
    height++;
    report(TreeStep.Kind.ROOT_GROW, top, child);
    return top;
  }

  /** Adds a leaf whose keys are greater than all others. */
  public void append(Leaf fresh) {
    InnerNode top = root instanceof InnerNode inner ? inner : growRoot();
    append(top, fresh);
    settleRootAtEdge();
  }

  private void append(InnerNode node, Leaf fresh) {
    int end = node.size - 1;
    if (node.children[end] instanceof InnerNode child) {
      append(child, fresh);
      if (child.size > limits.order()) {
        // The new node gets only two children, so that an ascending load leaves nodes nearly full.
        split(node, end, child.size - 2);
      }
    } else {
      Leaf full = last;
      node.counts[end] = full.size;
      fresh.linkAfter(full);
      last = fresh;
      node.insertChild(end + 1, fresh);
      report(TreeStep.Kind.SPLIT, full, fresh);
    }
  }

  private void settleRootAtEdge() {
    if (root.size > limits.order()) {
      split(growRoot(), 0, limits.order() - 1);
    }
  }

  /**
   * Builds this empty tree on linked leaves. Each level is distributed evenly over the minimum
   * number of nodes.
   */
  public void buildOn(List<Node> leaves) {
    last = (Leaf) leaves.getLast();
    List<Node> level = leaves;
    while (level.size() > 1) {
      level = parentsOf(level);
      height++;
    }
    root = level.get(0);
    if (root instanceof InnerNode top) {
      top.keys[0] = null;
    }
    size = root.entries(0, root.size);
    modifications++;
    if (!limits.splitsAtRightEdge()) {
      refillAround(size);
    }
  }

  private List<Node> parentsOf(List<Node> level) {
    int count = Math.ceilDiv(level.size(), limits.order());
    List<Node> parents = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      InnerNode parent = new InnerNode(newId(), level.get(0).prefixes != null);
      int from = (int) ((long) i * level.size() / count);
      int to = (int) ((i + 1L) * level.size() / count);
      for (Node child : level.subList(from, to)) {
        parent.addWithLowKey(child);
      }
      parents.add(parent);
    }
    return parents;
  }

  private void splitOrShare(InnerNode parent, int i) {
    if (limits.sharesBeforeSplitting() && parent.size > 1) {
      share(parent, i);
    } else {
      split(parent, i, parent.children[i].size / 2);
    }
  }

  private void split(InnerNode parent, int i, int keep) {
    Node child = parent.children[i];
    Node fresh = child.emptySibling(newId());
    parent.split(i, keep, fresh);
    if (child instanceof Leaf left && fresh instanceof Leaf right) {
      right.linkAfter(left);
      last = last == left ? right : last;
    }
    report(TreeStep.Kind.SPLIT, child, fresh);
  }

  /** Moves items from child {@code i} to its emptier neighbor, or splits the two into three. */
  private void share(InnerNode parent, int i) {
    int left =
        i == 0 || (i + 1 < parent.size && sizeOf(parent, i + 1) < sizeOf(parent, i - 1))
            ? i
            : i - 1;
    int neighbor = left == i ? i + 1 : left;
    int maxSize = limits.maxSize(parent.children[i]);
    int total = sizeOf(parent, left) + sizeOf(parent, left + 1);
    if (sizeOf(parent, neighbor) < maxSize - maxSize / MIN_FREE_DIVISOR) {
      balance(parent, left, total / 2);
      report(TreeStep.Kind.BORROW, parent.children[neighbor], parent.children[i]);
    } else {
      int third = (total + 2) / 3;
      split(parent, left + 1, Math.max(1, sizeOf(parent, left + 1) - third));
      balance(parent, left, (total - sizeOf(parent, left + 2)) / 2);
      report(TreeStep.Kind.BORROW, parent.children[left + 1], parent.children[left]);
    }
  }

  /** Refills child {@code i}, which is too small, from a neighbor, or merges the two. */
  private void refill(InnerNode parent, int i) {
    int left =
        i == 0 || (i + 1 < parent.size && sizeOf(parent, i + 1) > sizeOf(parent, i - 1))
            ? i
            : i - 1;
    Node underfull = parent.children[i];
    Node sibling = parent.children[left == i ? i + 1 : left];
    int total = underfull.size + sibling.size;
    if (total >= 2 * limits.minSize(underfull)) {
      balance(parent, left, total / 2);
      report(TreeStep.Kind.BORROW, underfull, sibling);
    } else {
      merge(parent, left);
    }
  }

  private void merge(InnerNode parent, int left) {
    Node child = parent.children[left];
    Node absorbed = parent.children[left + 1];
    parent.shiftLeft(left, absorbed.size);
    parent.removeChildren(left + 1, 1);
    if (absorbed instanceof Leaf leaf) {
      last = last == leaf ? (Leaf) child : last;
      leaf.unlink();
    }
    report(TreeStep.Kind.MERGE, child, absorbed);
  }

  /** Moves items between two neighbors until the left one has {@code wanted} items. */
  private static void balance(InnerNode parent, int left, int wanted) {
    int missing = wanted - sizeOf(parent, left);
    if (missing > 0) {
      parent.shiftLeft(left, missing);
    } else if (missing < 0) {
      parent.shiftRight(left, -missing);
    }
  }

  private static int sizeOf(InnerNode parent, int child) {
    return parent.children[child].size;
  }

  /**
   * Removes the entries with ranks from {@code from}, inclusive, to {@code to}, exclusive. These
   * must be some but not all entries.
   */
  public void removeRange(int from, int to) {
    Leaf before = from == 0 ? null : placeAt(from - 1).leaf();
    Leaf after = to == size ? null : placeAt(to).leaf();
    cut(root, size, from, to);
    size -= to - from;
    modifications++;
    if (before != after) {
      Leaf.join(before, after);
    }
    last = after == null && before != null ? before : last;
    refillAround(from);
  }

  private void cut(Node node, int total, int from, int to) {
    if (node instanceof InnerNode inner) {
      inner.settleLastCount(total);
      int firstRemoved = 0;
      int removedCount = 0;
      int start = 0;
      for (int i = 0; i < inner.size; i++) {
        int count = inner.counts[i];
        int cutFrom = Math.max(from - start, 0);
        int cutTo = Math.min(to - start, count);
        if (cutTo - cutFrom == count) {
          firstRemoved = removedCount == 0 ? i : firstRemoved;
          removedCount++;
        } else if (cutFrom < cutTo) {
          cut(inner.children[i], count, cutFrom, cutTo);
          inner.counts[i] -= cutTo - cutFrom;
        }
        start += count;
      }
      inner.removeChildren(firstRemoved, removedCount);
    } else {
      ((Leaf) node).remove(from, to - from);
    }
  }

  /**
   * Refills the nodes on both sides of a gap. Each pass works from the leaves upwards. A pass
   * cannot refill a node that is its parent's only child. It refills the parent instead, which
   * gives the node a neighbor for the next pass.
   */
  void refillAround(int rank) {
    boolean refilledAny = true;
    while (refilledAny) {
      refilledAny = rank > 0 && maybeRefillPathTo(root, rank - 1);
      refilledAny |= rank < size && maybeRefillPathTo(root, rank);
      settleRoot();
    }
  }

  private boolean maybeRefillPathTo(Node node, int rank) {
    if (!(node instanceof InnerNode inner)) {
      return false;
    }
    int i = inner.childAt(rank);
    Node child = inner.children[i];
    boolean refilled = maybeRefillPathTo(child, rank - inner.entries(0, i));
    if (child.size < limits.minSize(child) && inner.size > 1) {
      refill(inner, i);
      return true;
    }
    return refilled;
  }

  private void report(TreeStep.Kind kind, Node node, Node other) {
    if (listener != null) {
      listener.onStep(new TreeStep(kind, node.id, other.id));
    }
  }
}
