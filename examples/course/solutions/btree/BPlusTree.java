package io.ashlar.examples.course.homework.btree;

import java.util.ArrayList;
import java.util.Collections;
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
  private Node root = new Leaf();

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
    return root;
  }

  /** Returns the value of a key, or null if it has none. */
  public V get(K key) {
    Leaf leaf = findLeaf(key);
    int index = leaf.search(key);
    return index >= 0 ? leaf.values.get(index) : null;
  }

  /** Sets the value of a key, and replaces the old value if there is one. */
  public void put(K key, V value) {
    insert(root, key, value);
    // Only this step makes the tree taller. It lowers all leaves at once, so they stay level.
    if (root.keys.size() > maxKeys) {
      Inner newRoot = new Inner();
      newRoot.children.add(root);
      newRoot.splitChild(0);
      root = newRoot;
    }
  }

  private Leaf findLeaf(K key) {
    Node node = root;
    while (node instanceof Inner inner) {
      node = inner.children.get(inner.childIndex(key));
    }
    return (Leaf) node;
  }

  /**
   * Inserts into a subtree. Its top node may end up with one key too many, for its parent to fix.
   */
  private void insert(Node node, K key, V value) {
    if (node instanceof Inner parent) {
      int index = parent.childIndex(key);
      Node child = parent.children.get(index);
      insert(child, key, value);
      if (child.keys.size() > maxKeys) {
        parent.splitChild(index);
      }
    } else {
      ((Leaf) node).put(key, value);
    }
  }

  // Phase 2: range scans. Link the leaves, so that a scan descends only once.

  /**
   * Returns the entries of a range in ascending order.
   *
   * @param from the inclusive lower bound
   * @param to the exclusive upper bound, which is not less than {@code from}
   */
  public List<Map.Entry<K, V>> scan(K from, K to) {
    List<Map.Entry<K, V>> entries = new ArrayList<>();
    for (Leaf leaf = findLeaf(from); leaf != null; leaf = leaf.next) {
      for (int i = 0; i < leaf.keys.size(); i++) {
        K key = leaf.keys.get(i);
        if (key.compareTo(to) >= 0) {
          return entries;
        } else if (key.compareTo(from) >= 0) {
          entries.add(Map.entry(key, leaf.values.get(i)));
        }
      }
    }
    return entries;
  }

  // Phase 3: deletion. A node with too few keys borrows from a sibling, or merges with it. A merge
  // takes a separator from the parent, which can then have too few keys itself.

  /** Deletes a key if it exists. */
  public void delete(K key) {
    remove(root, key);
    // Only this step makes the tree shorter: the last two children of the root have merged.
    if (root instanceof Inner inner && inner.keys.isEmpty()) {
      root = inner.children.get(0);
    }
  }

  /**
   * Removes from a subtree. Its top node may end up with one key too few, for its parent to fix. A
   * separator that equals the removed key can stay, because it still separates its subtrees.
   */
  private void remove(Node node, K key) {
    if (node instanceof Inner parent) {
      int index = parent.childIndex(key);
      Node child = parent.children.get(index);
      remove(child, key);
      if (child.keys.size() < minKeys) {
        refill(parent, index);
      }
    } else {
      ((Leaf) node).remove(key);
    }
  }

  /**
   * Repairs an underfull child together with a sibling. If the two hold too much for one node,
   * splitting the merged node again shares their keys evenly. That is borrowing, without separate
   * code for each direction and each kind of node.
   */
  private void refill(Inner parent, int index) {
    int left = Math.max(0, index - 1); // The first child has only a right sibling.
    parent.mergeChildren(left);
    if (parent.children.get(left).keys.size() > maxKeys) {
      parent.splitChild(left);
    }
  }

  /** Moves the elements from an index on to the end of another list. */
  private static <T> void moveTail(List<T> source, int from, List<T> target) {
    List<T> tail = source.subList(from, source.size());
    target.addAll(tail);
    tail.clear();
  }

  /** The two kinds of nodes differ in what happens to the separator in a split and in a merge. */
  private abstract class Node implements NodeView<K> {
    final List<K> keys = new ArrayList<>();

    /**
     * Returns the index of a key. If it is absent, returns -1 minus the index that it would get.
     */
    int search(K key) {
      return Collections.binarySearch(keys, key);
    }

    /** Returns an empty node of the same kind. */
    abstract Node newSibling();

    /** Moves the upper half into an empty sibling, and returns the separator between the two. */
    abstract K splitInto(Node sibling);

    /** Appends the content of the right sibling, given the separator between the two. */
    abstract void absorb(K separator, Node sibling);

    @Override
    public List<K> keys() {
      return keys;
    }
  }

  /** Holds the entries. The key and the value of an entry have the same index. */
  private final class Leaf extends Node {
    final List<V> values = new ArrayList<>();
    Leaf next;

    void put(K key, V value) {
      int index = search(key);
      if (index >= 0) {
        values.set(index, value);
      } else {
        keys.add(-index - 1, key);
        values.add(-index - 1, value);
      }
    }

    void remove(K key) {
      int index = search(key);
      if (index >= 0) {
        keys.remove(index);
        values.remove(index);
      }
    }

    @Override
    Node newSibling() {
      return new Leaf();
    }

    /** The separator is a copy of a key, because every entry must stay in a leaf. */
    @Override
    K splitInto(Node sibling) {
      Leaf right = (Leaf) sibling;
      int middle = keys.size() / 2;
      moveTail(keys, middle, right.keys);
      moveTail(values, middle, right.values);
      right.next = next;
      next = right;
      return right.keys.get(0);
    }

    /** The separator is dropped, because it is not an entry. */
    @Override
    void absorb(K separator, Node sibling) {
      Leaf right = (Leaf) sibling;
      keys.addAll(right.keys);
      values.addAll(right.values);
      next = right.next;
    }

    @Override
    public List<Node> children() {
      return List.of();
    }

    @Override
    public Leaf next() {
      return next;
    }
  }

  /**
   * Directs a search. Child {@code i} has the keys from separator {@code i - 1} to below {@code i}.
   */
  private final class Inner extends Node {
    final List<Node> children = new ArrayList<>();

    /** A key that equals a separator is on its right, because that is where a split leaves it. */
    int childIndex(K key) {
      int index = search(key);
      return index >= 0 ? index + 1 : -index - 1;
    }

    void splitChild(int index) {
      Node left = children.get(index);
      Node right = left.newSibling();
      keys.add(index, left.splitInto(right));
      children.add(index + 1, right);
    }

    /** Merges a child and its right sibling. */
    void mergeChildren(int index) {
      children.get(index).absorb(keys.remove(index), children.remove(index + 1));
    }

    @Override
    Node newSibling() {
      return new Inner();
    }

    /** The middle key moves up, because it no longer lies between two children of either half. */
    @Override
    K splitInto(Node sibling) {
      Inner right = (Inner) sibling;
      int middle = keys.size() / 2;
      moveTail(keys, middle + 1, right.keys);
      moveTail(children, middle + 1, right.children);
      return keys.remove(middle);
    }

    /** The separator moves down, to lie between the two children that become neighbors. */
    @Override
    void absorb(K separator, Node sibling) {
      Inner right = (Inner) sibling;
      keys.add(separator);
      keys.addAll(right.keys);
      children.addAll(right.children);
    }

    @Override
    public List<Node> children() {
      return children;
    }

    @Override
    public Leaf next() {
      return null;
    }
  }
}
