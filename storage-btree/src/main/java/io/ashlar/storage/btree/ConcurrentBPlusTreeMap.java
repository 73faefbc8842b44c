package io.ashlar.storage.btree;

import io.ashlar.storage.btree.blink.BLinkIterator;
import io.ashlar.storage.btree.blink.BLinkIterator.Direction;
import io.ashlar.storage.btree.blink.BLinkIterator.Element;
import io.ashlar.storage.btree.blink.BLinkNode.Leaf;
import io.ashlar.storage.btree.blink.BLinkRange;
import io.ashlar.storage.btree.blink.BLinkSpliterator;
import io.ashlar.storage.btree.blink.BLinkTree;
import io.ashlar.storage.btree.blink.BLinkTree.Condition;
import io.ashlar.storage.btree.blink.Cut;
import io.ashlar.storage.btree.blink.WritableEntry;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A concurrent sorted map, based on a B+tree.
 *
 * <p>Readers take no lock, write nothing and never wait. Writers block each other only within the
 * same node of about 64 entries, and only while that node is copied. The map takes a third of the
 * memory of a {@link java.util.concurrent.ConcurrentSkipListMap}, and adjacent entries are adjacent
 * in memory. {@code BLinkTree} explains the implementation.
 *
 * <p><b>Atomicity</b>: all methods for a single key are atomic, and so are those that find a
 * neighbour ({@link #firstEntry}, {@link #higherKey} and similar). {@link #pollFirstEntry} removes
 * the entry that was first when it searched. {@link #compute}, {@link #merge} and similar methods
 * may call their function more than once, without holding a lock. {@link #putAll}, {@link #clear}
 * and {@link #equals} are not atomic.
 *
 * <p><b>Views and iterators</b> reflect changes to the map. An iterator never throws {@link
 * java.util.ConcurrentModificationException}. It returns every key that remains in the map exactly
 * once, and may or may not reflect changes made after its creation. Setting the value of a returned
 * entry updates the map if the key still exists. {@link #size} is exact if there are no concurrent
 * writes. The size of a view is counted leaf by leaf.
 *
 * <p>Null keys and values are not allowed. The comparator must not access the map. If it throws an
 * exception, the map is unchanged, except that a removal may have taken effect.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class ConcurrentBPlusTreeMap<K, V> extends SortedView<K, V>
    implements ConcurrentNavigableMap<K, V> {

  private static final long serialVersionUID = 1;
  private static final int ORDER = 64;
  private static final int LEAF_CAPACITY = 64;

  private final transient BLinkRange<K, V> range;
  private final transient Direction direction;

  /**
   * Creates an empty map with the natural ordering of its keys, which must be {@link Comparable}.
   */
  public ConcurrentBPlusTreeMap() {
    this((Comparator<? super K>) null);
  }

  /**
   * Creates an empty map.
   *
   * @param comparator the order of the keys, or null for natural ordering
   */
  public ConcurrentBPlusTreeMap(@Nullable Comparator<? super K> comparator) {
    this(comparator, ORDER, LEAF_CAPACITY);
  }

  /**
   * Creates a map with natural ordering and the entries of another map.
   *
   * @param entries the map to copy
   */
  public ConcurrentBPlusTreeMap(Map<? extends K, ? extends V> entries) {
    this();
    putAll(entries);
  }

  /**
   * Creates a map with the ordering and the entries of another sorted map.
   *
   * @param entries the map to copy
   */
  public ConcurrentBPlusTreeMap(SortedMap<K, ? extends V> entries) {
    this(entries.comparator());
    putAll(entries);
  }

  ConcurrentBPlusTreeMap(@Nullable Comparator<? super K> comparator, int order, int leafCapacity) {
    this(
        new BLinkRange<>(new BLinkTree<>(comparator, order, leafCapacity), null, null),
        Direction.ASCENDING);
  }

  private ConcurrentBPlusTreeMap(BLinkRange<K, V> range, Direction direction) {
    this.range = range;
    this.direction = direction;
  }

  BLinkTree<K, V> tree() {
    return range.tree();
  }

  @Override
  @Nullable BPlusTreeMapBuilder properties() {
    return null;
  }

  // Single keys

  @Override
  public @Nullable V get(Object key) {
    K known = known(key);
    return range.contains(known) ? tree().get(known) : null;
  }

  @Override
  public V getOrDefault(Object key, V defaultValue) {
    V value = get(key);
    return value == null ? defaultValue : value;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public @Nullable V put(K key, V value) {
    return set(key, value, Condition.ALWAYS, null);
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    return set(key, value, Condition.IF_ABSENT, null);
  }

  @Override
  public @Nullable V replace(K key, V value) {
    return range.contains(key) ? set(key, value, Condition.IF_PRESENT, null) : null;
  }

  private @Nullable V set(K key, V value, Condition condition, @Nullable V expected) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    if (!range.contains(key)) {
      throw new IllegalArgumentException("key " + key + " is outside of this view: " + range);
    }
    return tree().set(key, value, condition, expected);
  }

  @Override
  public boolean replace(K key, V oldValue, V newValue) {
    Objects.requireNonNull(oldValue, "oldValue");
    Objects.requireNonNull(newValue, "newValue");
    while (true) {
      V current = get(key);
      if (!oldValue.equals(current)) {
        return false;
      }
      if (BLinkTree.isSame(current, tree().set(key, newValue, Condition.IF_SAME, current))) {
        return true;
      }
    }
  }

  @Override
  public @Nullable V remove(Object key) {
    K known = known(key);
    return range.contains(known) ? tree().remove(known, Condition.ALWAYS, null) : null;
  }

  @Override
  public boolean remove(Object key, Object value) {
    while (true) {
      V current = get(key);
      if (current == null || !current.equals(value)) {
        return false;
      }
      if (isTaken(known(key), current)) {
        return true;
      }
    }
  }

  @SuppressWarnings("unchecked")
  private K known(Object key) {
    return (K) Objects.requireNonNull(key, "key");
  }

  // Neighbours. In a descending map, before and after are reversed.

  private Map.@Nullable Entry<K, V> after(@Nullable Cut<K> cut) {
    return isAscending() ? range.firstAfter(cut) : range.lastBefore(cut);
  }

  private Map.@Nullable Entry<K, V> before(@Nullable Cut<K> cut) {
    return isAscending() ? range.lastBefore(cut) : range.firstAfter(cut);
  }

  private Cut<K> justBefore(K key) {
    Objects.requireNonNull(key, "key");
    return isAscending() ? Cut.before(key) : Cut.after(key);
  }

  private Cut<K> justAfter(K key) {
    Objects.requireNonNull(key, "key");
    return isAscending() ? Cut.after(key) : Cut.before(key);
  }

  private boolean isAscending() {
    return direction == Direction.ASCENDING;
  }

  @Override
  public Map.@Nullable Entry<K, V> lowerEntry(K key) {
    return before(justBefore(key));
  }

  @Override
  public Map.@Nullable Entry<K, V> floorEntry(K key) {
    return before(justAfter(key));
  }

  @Override
  public Map.@Nullable Entry<K, V> ceilingEntry(K key) {
    return after(justBefore(key));
  }

  @Override
  public Map.@Nullable Entry<K, V> higherEntry(K key) {
    return after(justAfter(key));
  }

  @Override
  public Map.@Nullable Entry<K, V> firstEntry() {
    return after(null);
  }

  @Override
  public Map.@Nullable Entry<K, V> lastEntry() {
    return before(null);
  }

  @Override
  public Map.@Nullable Entry<K, V> pollFirstEntry() {
    return poll(this::firstEntry);
  }

  @Override
  public Map.@Nullable Entry<K, V> pollLastEntry() {
    return poll(this::lastEntry);
  }

  private Map.@Nullable Entry<K, V> poll(Supplier<Map.@Nullable Entry<K, V>> search) {
    for (int repetitions = 0; ; repetitions++) {
      Map.Entry<K, V> found = search.get();
      if (found == null || isTaken(found.getKey(), found.getValue())) {
        return found;
      }
      if (tree().isContradiction(repetitions)
          && tree().removeSame(found.getKey(), found.getValue())) {
        return found;
      }
    }
  }

  /** Removes the entry if it still has this exact value. Returns whether it did. */
  private boolean isTaken(K key, V value) {
    return BLinkTree.isSame(value, tree().remove(key, Condition.IF_SAME, value));
  }

  // All entries

  @Override
  public int size() {
    return (int) Math.min(Integer.MAX_VALUE, range.size());
  }

  @Override
  public boolean isEmpty() {
    return firstEntry() == null;
  }

  @Override
  public void clear() {
    range.clear();
  }

  @Override
  public boolean containsValue(Object value) {
    return values().contains(Objects.requireNonNull(value, "value"));
  }

  @Override
  public NavigableSet<K> keySet() {
    return navigableKeySet();
  }

  @Override
  boolean removeKey(@Nullable Object key) {
    return remove(Objects.requireNonNull(key, "key")) != null;
  }

  // Iteration

  @Override
  Iterator<K> keyIterator() {
    return iterator(Leaf::key);
  }

  @Override
  Spliterator<K> keySpliterator() {
    return BLinkSpliterator.ofKeys(range, direction, comparator());
  }

  @Override
  Iterator<V> valueIterator() {
    return iterator(Leaf::value);
  }

  @Override
  Spliterator<V> valueSpliterator() {
    return BLinkSpliterator.of(range, direction, Leaf::value);
  }

  @Override
  Iterator<Map.Entry<K, V>> entryIterator() {
    return iterator(this::entry);
  }

  @Override
  Spliterator<Map.Entry<K, V>> entrySpliterator() {
    return BLinkSpliterator.of(range, direction, this::entry);
  }

  private Map.Entry<K, V> entry(Leaf<K, V> leaf, int index) {
    return new WritableEntry<>(tree(), leaf.key(index), leaf.value(index));
  }

  private <T> Iterator<T> iterator(Element<K, V, T> element) {
    return new BLinkIterator<>(range, direction, element);
  }

  // Views

  @Override
  public @Nullable Comparator<? super K> comparator() {
    Comparator<? super K> comparator = tree().comparator;
    return isAscending() ? comparator : Collections.reverseOrder(comparator);
  }

  @Override
  public ConcurrentNavigableMap<K, V> descendingMap() {
    return new ConcurrentBPlusTreeMap<>(
        range, isAscending() ? Direction.DESCENDING : Direction.ASCENDING);
  }

  @Override
  public ConcurrentNavigableMap<K, V> subMap(
      K fromKey, boolean fromInclusive, K toKey, boolean toInclusive) {
    return between(begin(fromKey, fromInclusive), end(toKey, toInclusive));
  }

  @Override
  public ConcurrentNavigableMap<K, V> headMap(K toKey, boolean inclusive) {
    return between(null, end(toKey, inclusive));
  }

  @Override
  public ConcurrentNavigableMap<K, V> tailMap(K fromKey, boolean inclusive) {
    return between(begin(fromKey, inclusive), null);
  }

  @Override
  public ConcurrentNavigableMap<K, V> subMap(K fromKey, K toKey) {
    return subMap(fromKey, true, toKey, false);
  }

  @Override
  public ConcurrentNavigableMap<K, V> headMap(K toKey) {
    return headMap(toKey, false);
  }

  @Override
  public ConcurrentNavigableMap<K, V> tailMap(K fromKey) {
    return tailMap(fromKey, true);
  }

  private Cut<K> begin(K key, boolean inclusive) {
    return inclusive ? justBefore(key) : justAfter(key);
  }

  private Cut<K> end(K key, boolean inclusive) {
    return inclusive ? justAfter(key) : justBefore(key);
  }

  private ConcurrentNavigableMap<K, V> between(@Nullable Cut<K> begin, @Nullable Cut<K> end) {
    BLinkRange<K, V> part = isAscending() ? range.part(begin, end) : range.part(end, begin);
    return new ConcurrentBPlusTreeMap<>(part, direction);
  }
}
