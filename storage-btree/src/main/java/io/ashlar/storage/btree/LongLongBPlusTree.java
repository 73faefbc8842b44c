package io.ashlar.storage.btree;

import io.ashlar.storage.btree.counted.CountedTree;
import io.ashlar.storage.btree.counted.InnerNode;
import io.ashlar.storage.btree.counted.KeyOrder;
import io.ashlar.storage.btree.counted.LongLeaf;
import io.ashlar.storage.btree.counted.Node;
import io.ashlar.storage.btree.counted.NodeLimits;
import io.ashlar.storage.btree.counted.TreeVerifier;
import java.util.Objects;

/**
 * A sorted map from {@code long} to {@code long} without an object per entry. It takes about 20
 * bytes per entry in total, where a {@code TreeMap<Long, Long>} takes 88.
 *
 * <p>The tree is the same as that of {@link BPlusTreeMap}, but its leaves consist of two {@code
 * long[]}. All operations on a single key or rank take O(log n) time. Adding a key greater than all
 * others takes O(1).
 *
 * <p>Not thread-safe. Any number of threads may read the tree while no thread changes it.
 */
public final class LongLongBPlusTree {
  private static final NodeLimits LIMITS = new NodeLimits(128, 64, true, false);
  private final CountedTree tree = new CountedTree(LIMITS, new LongLeaf(1));

  /** Creates an empty tree. */
  public LongLongBPlusTree() {}

  /**
   * Returns the number of entries.
   *
   * @return the number of keys
   */
  public int size() {
    return tree.size;
  }

  private LongLeaf leafFor(long key) {
    Node node = tree.root;
    while (node instanceof InnerNode inner) {
      node = inner.children[childFor(inner, key)];
    }
    return (LongLeaf) node;
  }

  private static int childFor(InnerNode node, long key) {
    long[] separators = Objects.requireNonNull(node.prefixes);
    int child = KeyOrder.firstNotBelow(separators, 1, node.size, key);
    return child < node.size && separators[child] == key ? child : child - 1;
  }

  /** Returns the index of the first key greater than or equal to the given one. */
  private static int indexIn(LongLeaf leaf, long key) {
    return KeyOrder.firstNotBelow(leaf.keys(), 0, leaf.size, key);
  }

  private static boolean has(LongLeaf leaf, int index, long key) {
    return index < leaf.size && leaf.keys()[index] == key;
  }

  /**
   * Returns the value of a key, or a default.
   *
   * @param key any number
   * @param otherwise the result if the key is missing
   * @return the value, or {@code otherwise}
   */
  public long getOrDefault(long key, long otherwise) {
    LongLeaf leaf = leafFor(key);
    int index = indexIn(leaf, key);
    return has(leaf, index, key) ? leaf.values[index] : otherwise;
  }

  /**
   * Returns whether a key exists.
   *
   * @param key any number
   * @return true if it has a value
   */
  public boolean containsKey(long key) {
    LongLeaf leaf = leafFor(key);
    return has(leaf, indexIn(leaf, key), key);
  }

  /**
   * Sets the value of a key.
   *
   * @param key any number
   * @param value any number
   * @return true if the key was added, false if it already existed
   */
  public boolean put(long key, long value) {
    int before = tree.size;
    LongLeaf last = (LongLeaf) tree.last;
    if (last.size > 0 && last.keys()[last.size - 1] < key) {
      append(last, key, value);
    } else {
      put(tree.root, key, value);
      tree.settleRoot();
    }
    return tree.size != before;
  }

  private void append(LongLeaf last, long key, long value) {
    if (last.size < LIMITS.leafCapacity()) {
      last.insert(last.size, key, value);
    } else {
      LongLeaf fresh = last.emptySibling(tree.newId());
      fresh.reserve(LIMITS.leafCapacity());
      fresh.insert(0, key, value);
      tree.append(fresh);
    }
    tree.size++;
  }

  private void put(Node node, long key, long value) {
    if (node instanceof InnerNode inner) {
      int before = tree.size;
      int child = childFor(inner, key);
      put(inner.children[child], key, value);
      if (tree.size != before) {
        tree.added(inner, child);
      }
      return;
    }
    LongLeaf leaf = (LongLeaf) node;
    int index = indexIn(leaf, key);
    if (has(leaf, index, key)) {
      leaf.values[index] = value;
    } else {
      leaf.insert(index, key, value);
      tree.size++;
    }
  }

  /**
   * Removes a key and its value.
   *
   * @param key any number
   * @return true if the key existed
   */
  public boolean remove(long key) {
    int before = tree.size;
    remove(tree.root, key);
    tree.settleRoot();
    return tree.size != before;
  }

  private void remove(Node node, long key) {
    if (node instanceof InnerNode inner) {
      int before = tree.size;
      int child = childFor(inner, key);
      remove(inner.children[child], key);
      if (tree.size != before) {
        tree.removed(inner, child);
      }
      return;
    }
    LongLeaf leaf = (LongLeaf) node;
    int index = indexIn(leaf, key);
    if (has(leaf, index, key)) {
      leaf.remove(index, 1);
      tree.size--;
    }
  }

  /**
   * Returns the number of keys less than the given key.
   *
   * @param key any number, whether it is in the tree or not
   * @return the key's rank if it is in the tree, 0 for the smallest key
   */
  public int rank(long key) {
    int rank = 0;
    Node node = tree.root;
    while (node instanceof InnerNode inner) {
      int child = childFor(inner, key);
      rank += inner.entries(0, child);
      node = inner.children[child];
    }
    return rank + indexIn((LongLeaf) node, key);
  }

  /**
   * Returns the key with the given rank. The smallest key is {@code select(0)}, and the smallest
   * key greater than or equal to {@code key} is {@code select(rank(key))}.
   *
   * @param rank from 0, inclusive, to the size, exclusive
   * @return the key
   * @throws IndexOutOfBoundsException if there is no such rank
   */
  public long select(int rank) {
    CountedTree.Place place = tree.placeAt(Objects.checkIndex(rank, tree.size));
    return ((LongLeaf) place.leaf()).keys()[place.index()];
  }

  /**
   * Calls an action for each entry in a range, in ascending order.
   *
   * @param first the lower end, inclusive
   * @param last the upper end, inclusive, so that a range can include {@link Long#MAX_VALUE}
   * @param action called for each entry. It must not change the tree
   */
  public void forEach(long first, long last, LongLongConsumer action) {
    LongLeaf leaf = leafFor(first);
    int index = indexIn(leaf, first);
    while (leaf != null) {
      long[] keys = leaf.keys();
      for (; index < leaf.size; index++) {
        if (keys[index] > last) {
          return;
        }
        action.accept(keys[index], leaf.values[index]);
      }
      leaf = (LongLeaf) leaf.next;
      index = 0;
    }
  }

  /** Removes all entries. */
  public void clear() {
    tree.reset(new LongLeaf(tree.newId()));
  }

  /**
   * Checks all invariants of the tree, in O(n).
   *
   * @throws IllegalStateException if an invariant is violated. The message names it
   */
  public void verify() {
    new TreeVerifier(tree, KeyOrder.LONGS).verify();
  }
}
