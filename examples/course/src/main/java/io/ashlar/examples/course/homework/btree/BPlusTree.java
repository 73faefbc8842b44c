package io.ashlar.examples.course.homework.btree;

import io.ashlar.examples.course.homework.Todo;
import java.util.List;
import java.util.Map;

/**
 * Week 2: a sorted map in a B+tree, in memory and for one thread. Work through the phases in order.
 * You choose the classes of the nodes, and can add files to this package.
 *
 * <p>After each operation, the check looks at the whole tree, and demands these invariants:
 *
 * <ul>
 *   <li><b>Depth.</b> All entries are in the leaves, and all leaves are at the same depth.
 *   <li><b>Occupancy.</b> A node has at most {@code maxKeys} keys, and at least {@code minKeys}
 *       unless it is the root. A root that is not a leaf has at least two children.
 *   <li><b>Separators.</b> An inner node has one more child than it has keys, and each of its keys
 *       separates the keys of two neighboring subtrees. You decide on which side an equal key is.
 *   <li><b>Chain.</b> From phase 2 on, each leaf links to the next one.
 * </ul>
 *
 * <p>Within these rules, you choose the split points and the siblings. An operation may compare
 * with all keys of the nodes on its path, but must not search the rest of the tree. Keys and values
 * are never null.
 */
public final class BPlusTree<K extends Comparable<K>, V> {
  private final int maxKeys;
  private final int minKeys;

  /**
   * Creates an empty tree.
   *
   * @param order the maximum number of children of a node, at least 3
   */
  public BPlusTree(int order) {
    maxKeys = order - 1;
    minKeys = maxKeys / 2;
  }

  // Phase 1: search, and insertion with splits.

  /** Returns the root. The root of an empty tree is a leaf without keys. */
  public NodeView<K> root() {
    throw new Todo("Write a class for the nodes that implements NodeView, and keep the root.");
  }

  /** Returns the value of a key, or null if it has none. */
  public V get(K key) {
    throw new Todo("In each inner node, let the separators choose a child. Then search the leaf.");
  }

  /** Sets the value of a key, and replaces the old value if there is one. */
  public void put(K key, V value) {
    throw new Todo(
        "Insert into the leaf. Split an overfull node, and give its parent a separator.");
  }

  // Phase 2: range scans. Link the leaves, so that a scan descends only once.

  /**
   * Returns the entries of a range in ascending order.
   *
   * @param from the inclusive lower bound
   * @param to the exclusive upper bound, which is not less than {@code from}
   */
  public List<Map.Entry<K, V>> scan(K from, K to) {
    throw new Todo("Find the leaf of the lower bound, and then follow the links between leaves.");
  }

  // Phase 3: deletion. A node with too few keys borrows from a sibling, or merges with it. A merge
  // takes a separator from the parent, which can then have too few keys itself.

  /** Deletes a key if it exists. */
  public void delete(K key) {
    throw new Todo("Remove the entry, and repair underfull nodes on the way back to the root.");
  }
}
