package io.ashlar.storage.btree.map;

import io.ashlar.storage.btree.map.counted.CountedTree;
import io.ashlar.storage.btree.map.counted.EntryLeaf;
import io.ashlar.storage.btree.map.counted.InnerNode;
import io.ashlar.storage.btree.map.counted.KeyOrder;
import io.ashlar.storage.btree.map.counted.Leaf;
import io.ashlar.storage.btree.map.counted.NaturalPrefixes;
import io.ashlar.storage.btree.map.counted.Node;
import io.ashlar.storage.btree.map.counted.ShapeReader;
import io.ashlar.storage.btree.map.counted.TreeVerifier;
import io.ashlar.storage.btree.picture.StepListener;
import io.ashlar.storage.btree.picture.TreeShape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map that stores its entries in a B+tree. With more than a few hundred entries it is
 * faster than a {@link java.util.TreeMap} and needs less memory.
 *
 * <p>A search in a red-black tree follows one pointer for each level of a binary tree, and each
 * pointer leads to another place in memory. Here a node holds dozens of keys next to each other. A
 * tree of a million entries has only three or four levels, adjacent entries are adjacent in memory,
 * and an entry costs little more than its two references. The implementation is explained in the
 * following classes: {@code CountedTree} (how nodes are split, rebalanced and merged), {@code
 * KeyOrder} (how a key is found in a node), {@code Slots} (how node arrays grow without wasting
 * memory).
 *
 * <p><b>Beyond {@code NavigableMap}</b>: {@link #rank}, {@link #select}, {@link #countRange} and
 * the {@code size()} of any view take O(log n) time. {@link #deleteRange}, and {@code clear()} on a
 * view, drop whole nodes. {@link #bulkLoad} builds full nodes from sorted entries.
 *
 * <p><b>Complexity</b>, with n entries: {@code get}, {@code put}, {@code remove} and navigation
 * take O(log n) time. Adding a key greater than all others takes O(1). A step of an iterator takes
 * O(1), its {@code remove} O(log n).
 *
 * <p><b>Nulls</b>: values may be null. Keys may be null only if the comparator supports it.
 *
 * <p><b>Threads</b>: the map is not thread-safe. Any number of threads may read it while no thread
 * changes it. Iterators throw a {@link java.util.ConcurrentModificationException} if keys were
 * added or removed other than through the iterator. This helps to find bugs, but programs must not
 * rely on it.
 *
 * <p>The order of the keys must be consistent with {@code equals} for the map to comply with the
 * {@link Map} interface. The map itself treats two keys as equal whenever they compare as equal. If
 * the comparator throws an exception, the map is unchanged. A separator in an inner node may
 * prevent a removed key from being garbage-collected, at most one per leaf.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class BPlusTreeMap<K extends @Nullable Object, V extends @Nullable Object>
    extends SortedView<K, V> {
  final CountedTree tree;
  private final @Nullable Comparator<? super K> comparator;
  private final boolean compact;
  private final RangeView<K, V> all =
      new RangeView<>(this, /* low= */ null, /* high= */ null, /* step= */ 1);

  /**
   * The order of the keys. With natural ordering, it is chosen from the class of the first key
   * whenever the map is filled from empty, because only some classes have key prefixes.
   */
  private KeyOrder order;

  /** Creates an empty map with natural ordering and default properties. */
  public BPlusTreeMap() {
    this(new BPlusTreeMapBuilder(), null);
  }

  /**
   * Creates an empty map with default properties.
   *
   * @param comparator determines the order of keys, and which keys are equal. Null for natural
   *     ordering
   */
  public BPlusTreeMap(@Nullable Comparator<? super K> comparator) {
    this(new BPlusTreeMapBuilder(), comparator);
  }

  /**
   * Creates a map with natural ordering and the entries of another map.
   *
   * @param entries the map to copy
   */
  public BPlusTreeMap(Map<? extends K, ? extends V> entries) {
    this();
    putAll(entries);
  }

  /**
   * Creates a map with the ordering and the entries of another sorted map, in O(n).
   *
   * @param entries the map to copy
   */
  public BPlusTreeMap(SortedMap<K, ? extends V> entries) {
    this(entries.comparator());
    putAll(entries);
  }

  BPlusTreeMap(BPlusTreeMapBuilder options, @Nullable Comparator<? super K> comparator) {
    this.comparator = comparator;
    this.compact = options.isCompact();
    this.order = initialOrder();
    this.tree = new CountedTree(options.limits(), new EntryLeaf(1, order.hasPrefixes()));
  }

  /**
   * Returns a builder for a map with custom properties.
   *
   * @return a new builder
   */
  public static BPlusTreeMapBuilder builder() {
    return new BPlusTreeMapBuilder();
  }

  /** Returns the order of an empty map. If it is the natural one, it accepts keys of any class. */
  @SuppressWarnings("unchecked") // only keys are compared; for others the comparator throws
  private KeyOrder initialOrder() {
    if (comparator == null) {
      return KeyOrder.NATURAL;
    }
    return comparator instanceof KeyPrefixComparator && !compact
        ? KeyOrder.prefixed((KeyPrefixComparator<@Nullable Object>) comparator)
        : KeyOrder.compact((Comparator<@Nullable Object>) comparator);
  }

  KeyOrder order() {
    return order;
  }

  // Queries

  @Override
  public int size() {
    return tree.size;
  }

  @Override
  public boolean isEmpty() {
    return tree.size == 0;
  }

  @Override
  public @Nullable Comparator<? super K> comparator() {
    return comparator;
  }

  @Override
  @SuppressWarnings("unchecked")
  public @Nullable V get(@Nullable Object key) {
    long prefix = order.prefix(key);
    EntryLeaf leaf = leafFor(key, prefix);
    int index = order.find(leaf, key, prefix);
    return index < 0 ? null : (V) leaf.value(index);
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    long prefix = order.prefix(key);
    return order.find(leafFor(key, prefix), key, prefix) >= 0;
  }

  /** Returns the leaf that contains the key, if any does. */
  EntryLeaf leafFor(@Nullable Object key, long prefix) {
    Node node = tree.root;
    while (node instanceof InnerNode inner) {
      node = inner.children[order.childFor(inner, key, prefix)];
    }
    if (node.size == 0) {
      order.compare(key, key); // Throws if the comparator rejects the key.
    }
    return (EntryLeaf) node;
  }

  /**
   * Returns the number of keys less than the given key, in O(log n).
   *
   * @param key any key, whether it is in the map or not
   * @return the key's rank if it is in the map, 0 for the first key
   */
  public int rank(K key) {
    return rank(key, /* orEqual= */ false);
  }

  int rank(K key, boolean orEqual) {
    long prefix = order.prefix(key);
    int rank = 0;
    Node node = tree.root;
    while (node instanceof InnerNode inner) {
      int child = order.childFor(inner, key, prefix);
      rank += inner.entries(0, child);
      node = inner.children[child];
    }
    int index = order.find((EntryLeaf) node, key, prefix);
    return rank + (index < 0 ? ~index : orEqual ? index + 1 : index);
  }

  /**
   * Returns the entry with the given rank, in O(log n).
   *
   * @param rank 0 for the first entry
   * @return a snapshot of the entry
   * @throws IndexOutOfBoundsException if the rank is negative or not less than the size
   */
  public Map.Entry<K, V> select(int rank) {
    CountedTree.Place place = tree.placeAt(Objects.checkIndex(rank, tree.size));
    return snapshot((EntryLeaf) place.leaf(), place.index());
  }

  /**
   * Returns the number of keys in a range, in O(log n).
   *
   * @param from the lower end, inclusive
   * @param to the upper end, exclusive
   * @return the number of keys, or 0 if {@code to} is less than {@code from}
   */
  public int countRange(K from, K to) {
    return Math.max(0, rank(to) - rank(from));
  }

  // Modifications

  @Override
  @SuppressWarnings("unchecked")
  public @Nullable V put(K key, V value) {
    if (tree.size == 0) {
      begin(key);
    }
    long prefix = order.prefix(key);
    EntryLeaf last = (EntryLeaf) tree.last;
    if (order.isAbove(last, key, prefix)
        && (last.size < tree.limits.leafCapacity() || tree.limits.splitsAtRightEdge())) {
      append(last, key, prefix, value);
      return null;
    }
    V old = (V) put(tree.root, key, prefix, value);
    tree.settleRoot();
    return old;
  }

  /** Prepares an empty tree for its first key. */
  private void begin(K key) {
    order.compare(key, key); // Throws if the comparator rejects the key.
    if (comparator == null) {
      NaturalPrefixes prefixes = compact ? null : NaturalPrefixes.of(key.getClass());
      order = prefixes == null ? KeyOrder.NATURAL : KeyOrder.prefixed(prefixes);
      tree.reset(new EntryLeaf(tree.newId(), order.hasPrefixes()));
    }
  }

  /**
   * Adds an entry with a key greater than all others, to the last leaf or, if that is full, to a
   * new one.
   */
  private void append(EntryLeaf last, K key, long prefix, V value) {
    int capacity = tree.limits.leafCapacity();
    if (last.size < capacity) {
      last.add(key, prefix, value);
    } else {
      EntryLeaf fresh = last.emptySibling(tree.newId());
      fresh.reserve(capacity);
      fresh.add(key, prefix, value);
      tree.append(fresh);
    }
    tree.size++;
    tree.modifications++;
  }

  private @Nullable Object put(Node node, K key, long prefix, V value) {
    if (node instanceof InnerNode inner) {
      int before = tree.size;
      int child = order.childFor(inner, key, prefix);
      Object old = put(inner.children[child], key, prefix, value);
      if (tree.size != before) {
        tree.added(inner, child);
      }
      return old;
    }
    EntryLeaf leaf = (EntryLeaf) node;
    int index = order.find(leaf, key, prefix);
    if (index >= 0) {
      return leaf.setValue(index, value);
    }
    leaf.insert(~index, key, prefix, value);
    tree.size++;
    tree.modifications++;
    return null;
  }

  @Override
  @SuppressWarnings("unchecked")
  public @Nullable V remove(@Nullable Object key) {
    if (tree.size == 0) {
      order.compare(key, key); // Throws if the comparator rejects the key.
      return null;
    }
    V old = (V) remove(tree.root, key, order.prefix(key));
    tree.settleRoot();
    if (tree.size == 0) {
      clear();
    }
    return old;
  }

  /**
   * Removes an entry that was just found. If the comparator contradicts itself, a search may miss
   * its key. The entry is then removed by its rank.
   */
  void removeAt(int rank, @Nullable Object key) {
    int before = tree.size;
    remove(key);
    if (tree.size == before) {
      deleteRanks(rank, rank + 1);
    }
  }

  private @Nullable Object remove(Node node, @Nullable Object key, long prefix) {
    if (node instanceof InnerNode inner) {
      int before = tree.size;
      int child = order.childFor(inner, key, prefix);
      Object old = remove(inner.children[child], key, prefix);
      if (tree.size != before) {
        tree.removed(inner, child);
      }
      return old;
    }
    EntryLeaf leaf = (EntryLeaf) node;
    int index = order.find(leaf, key, prefix);
    if (index < 0) {
      return null;
    }
    Object old = leaf.value(index);
    leaf.remove(index, 1);
    tree.size--;
    tree.modifications++;
    return old;
  }

  @Override
  public void clear() {
    order = initialOrder();
    tree.reset(new EntryLeaf(tree.newId(), order.hasPrefixes()));
  }

  /**
   * Removes all entries in a range, in O(log n) regardless of their number.
   *
   * @param from the lower end, inclusive
   * @param to the upper end, exclusive
   * @return the number of removed entries, or 0 if {@code to} is less than {@code from}
   */
  public int deleteRange(K from, K to) {
    int first = rank(from);
    return deleteRanks(first, Math.max(first, rank(to)));
  }

  int deleteRanks(int from, int to) {
    if (to - from == tree.size) {
      clear();
    } else if (from < to) {
      tree.removeRange(from, to);
    }
    return to - from;
  }

  /** Sets the value of a key that an iterator has returned. */
  void writeThrough(K key, V value) {
    long prefix = order.prefix(key);
    EntryLeaf leaf = leafFor(key, prefix);
    int index = order.find(leaf, key, prefix);
    if (index < 0) {
      throw new IllegalStateException("entry is no longer in the map: " + key);
    }
    leaf.setValue(index, value);
  }

  /**
   * Fills an empty map with entries in ascending order of their keys, in O(n).
   *
   * @param sorted the entries. The map retains their keys and values, but not the entry objects
   * @param fillFactor how full the leaves become, from 0.5 to 1. A value below 1 leaves space for
   *     later keys
   * @throws IllegalStateException if the map is not empty
   * @throws IllegalArgumentException if a key is not greater than the previous one. The map is then
   *     still empty
   */
  public void bulkLoad(
      Iterable<? extends Map.Entry<? extends K, ? extends V>> sorted, double fillFactor) {
    if (tree.size != 0) {
      throw new IllegalStateException("map has " + tree.size + " entries, must have none");
    }
    if (!(fillFactor >= 0.5 && fillFactor <= 1)) {
      throw new IllegalArgumentException("fillFactor=" + fillFactor + ", must be 0.5 to 1");
    }
    int entriesPerLeaf = (int) Math.ceil(tree.limits.leafCapacity() * fillFactor);
    Iterator<? extends Map.Entry<? extends K, ? extends V>> entries = sorted.iterator();
    List<Node> leaves = new ArrayList<>();
    EntryLeaf last = null;
    while (entries.hasNext()) {
      EntryLeaf leaf = new EntryLeaf(tree.newId(), /* hasPrefixes= */ false);
      leaf.take(entries, entriesPerLeaf);
      if (last == null) {
        begin(keyAt(leaf, 0));
      } else {
        leaf.linkAfter(last);
      }
      order.addPrefixes(leaf);
      int firstUnsorted = order.firstOutOfOrder(last, leaf);
      if (firstUnsorted < leaf.size) {
        throw new IllegalArgumentException(
            "key is not greater than the previous key: " + leaf.key(firstUnsorted));
      }
      leaves.add(leaf);
      last = leaf;
    }
    if (last != null) {
      tree.buildOn(leaves);
    }
  }

  // Navigation

  /**
   * Returns the nearest entry above a key if the direction is 1, or below it if the direction is
   * -1. If {@code inclusive} is true, the entry of the key itself counts. Returns null if there is
   * no such entry.
   */
  Map.@Nullable Entry<K, V> nearest(K key, int direction, boolean inclusive) {
    long prefix = order.prefix(key);
    Leaf leaf = leafFor(key, prefix);
    int found = order.find((EntryLeaf) leaf, key, prefix);
    int index;
    if (found >= 0) {
      index = inclusive ? found : found + direction;
    } else {
      index = direction > 0 ? ~found : ~found - 1;
    }
    if (index < 0) {
      leaf = leaf.previous;
      index = leaf == null ? 0 : leaf.size - 1;
    } else if (index == leaf.size) {
      leaf = leaf.next;
      index = 0;
    }
    return leaf == null ? null : snapshot((EntryLeaf) leaf, index);
  }

  /** Returns the last entry for the direction 1 and the first for -1, or null if there is none. */
  Map.@Nullable Entry<K, V> outermost(int direction) {
    if (tree.size == 0) {
      return null;
    }
    return direction > 0
        ? snapshot((EntryLeaf) tree.last, tree.last.size - 1)
        : snapshot((EntryLeaf) tree.placeAt(0).leaf(), 0);
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // the comparator may support null keys
  private K keyAt(EntryLeaf leaf, int index) {
    return (K) leaf.key(index);
  }

  @SuppressWarnings("unchecked")
  private Map.Entry<K, V> snapshot(EntryLeaf leaf, int index) {
    return new SimpleImmutableEntry<>((K) leaf.key(index), (V) leaf.value(index));
  }

  @Override
  public Map.@Nullable Entry<K, V> lowerEntry(K key) {
    return nearest(key, /* direction= */ -1, /* inclusive= */ false);
  }

  @Override
  public Map.@Nullable Entry<K, V> floorEntry(K key) {
    return nearest(key, /* direction= */ -1, /* inclusive= */ true);
  }

  @Override
  public Map.@Nullable Entry<K, V> ceilingEntry(K key) {
    return nearest(key, /* direction= */ 1, /* inclusive= */ true);
  }

  @Override
  public Map.@Nullable Entry<K, V> higherEntry(K key) {
    return nearest(key, /* direction= */ 1, /* inclusive= */ false);
  }

  @Override
  public Map.@Nullable Entry<K, V> firstEntry() {
    return outermost(/* direction= */ -1);
  }

  @Override
  public Map.@Nullable Entry<K, V> lastEntry() {
    return outermost(/* direction= */ 1);
  }

  @Override
  public Map.@Nullable Entry<K, V> pollFirstEntry() {
    return all.pollFirstEntry();
  }

  @Override
  public Map.@Nullable Entry<K, V> pollLastEntry() {
    return all.pollLastEntry();
  }

  // Views

  @Override
  public NavigableMap<K, V> descendingMap() {
    return all.descendingMap();
  }

  @Override
  public NavigableMap<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive) {
    return all.subMap(from, fromInclusive, to, toInclusive);
  }

  @Override
  public NavigableMap<K, V> headMap(K to, boolean inclusive) {
    return all.headMap(to, inclusive);
  }

  @Override
  public NavigableMap<K, V> tailMap(K from, boolean inclusive) {
    return all.tailMap(from, inclusive);
  }

  // Iteration

  @Override
  Iterator<K> keyIterator() {
    return all.keyIterator();
  }

  @Override
  Spliterator<K> keySpliterator() {
    return all.keySpliterator();
  }

  @Override
  Iterator<V> valueIterator() {
    return all.valueIterator();
  }

  @Override
  Spliterator<V> valueSpliterator() {
    return all.valueSpliterator();
  }

  @Override
  Iterator<Map.Entry<K, V>> entryIterator() {
    return all.entryIterator();
  }

  @Override
  Spliterator<Map.Entry<K, V>> entrySpliterator() {
    return all.entrySpliterator();
  }

  // Inspection

  /**
   * Checks all invariants of the tree, in O(n). This method is intended for tests. The map itself
   * never violates them, but a key that changes while it is in the map, or an inconsistent
   * comparator, can.
   *
   * @throws IllegalStateException if an invariant is violated. The message names it
   */
  public void verify() {
    new TreeVerifier(tree, order).verify();
  }

  /**
   * Returns a description of the current tree, in O(n).
   *
   * <p>This method is exempt from the compatibility promise, so any release may change it.
   *
   * @return all nodes, with their keys as strings
   */
  public TreeShape shape() {
    return ShapeReader.read(tree);
  }

  /**
   * Sets a listener that is called after each change to the tree's structure.
   *
   * <p>This method is exempt from the compatibility promise, so any release may change it.
   *
   * @param listener replaces the previous listener, or null for none
   */
  public void onStep(@Nullable StepListener listener) {
    tree.listener = listener;
  }
}
