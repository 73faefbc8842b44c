package io.ashlar.storage.btree.map;

import io.ashlar.storage.btree.map.counted.Bound;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/**
 * A live view of the entries in a key range, in ascending or descending order. It stores only the
 * ends of the range.
 *
 * <p>"First", "lower" and "head" refer to the direction of the view. {@code step} is 1 or -1, and
 * its sign is the only difference between the directions in most methods.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
final class RangeView<K extends @Nullable Object, V extends @Nullable Object>
    extends SortedView<K, V> {
  private final BPlusTreeMap<K, V> map;
  private final @Nullable Bound<K> low;
  private final @Nullable Bound<K> high;
  private final int step;

  RangeView(BPlusTreeMap<K, V> map, @Nullable Bound<K> low, @Nullable Bound<K> high, int step) {
    this.map = map;
    this.low = low;
    this.high = high;
    this.step = step;
  }

  // The range

  private boolean contains(@Nullable Object key) {
    return !isBelow(key) && !isAbove(key);
  }

  private boolean isBelow(@Nullable Object key) {
    if (low == null) {
      return false;
    }
    int order = map.order().compare(key, low.key());
    return order < 0 || (order == 0 && !low.inclusive());
  }

  private boolean isAbove(@Nullable Object key) {
    if (high == null) {
      return false;
    }
    int order = map.order().compare(key, high.key());
    return order > 0 || (order == 0 && !high.inclusive());
  }

  /** Returns the rank of the lowest entry in the range. */
  private int start() {
    return low == null ? 0 : map.rank(low.key(), !low.inclusive());
  }

  /** Returns the rank after that of the highest entry in the range. */
  private int end() {
    return high == null ? map.size() : map.rank(high.key(), high.inclusive());
  }

  private TreeCursor.Span span() {
    int start = start();
    int count = Math.max(0, end() - start);
    int first = step > 0 ? start : start + count - 1;
    return new TreeCursor.Span(first, count, step, map.tree.modifications);
  }

  // Entries by key

  @Override
  public boolean containsKey(@Nullable Object key) {
    return contains(key) && map.containsKey(key);
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    return contains(key) ? map.get(key) : null;
  }

  @Override
  public @Nullable V put(K key, V value) {
    if (!contains(key)) {
      throw new IllegalArgumentException("key outside of the range of this view: " + key);
    }
    return map.put(key, value);
  }

  @Override
  public @Nullable V remove(@Nullable Object key) {
    return contains(key) ? map.remove(key) : null;
  }

  @Override
  public int size() {
    return span().count();
  }

  @Override
  public boolean isEmpty() {
    return size() == 0;
  }

  @Override
  public void clear() {
    int start = start();
    map.deleteRanks(start, Math.max(start, end()));
  }

  // Navigation

  @Override
  public Map.@Nullable Entry<K, V> lowerEntry(K key) {
    return nearest(key, -step, /* inclusive= */ false);
  }

  @Override
  public Map.@Nullable Entry<K, V> floorEntry(K key) {
    return nearest(key, -step, /* inclusive= */ true);
  }

  @Override
  public Map.@Nullable Entry<K, V> ceilingEntry(K key) {
    return nearest(key, step, /* inclusive= */ true);
  }

  @Override
  public Map.@Nullable Entry<K, V> higherEntry(K key) {
    return nearest(key, step, /* inclusive= */ false);
  }

  @Override
  public Map.@Nullable Entry<K, V> firstEntry() {
    return outermost(-step);
  }

  @Override
  public Map.@Nullable Entry<K, V> lastEntry() {
    return outermost(step);
  }

  @Override
  public Map.@Nullable Entry<K, V> pollFirstEntry() {
    TreeCursor.Span span = span();
    return span.count() == 0 ? null : poll(span.first());
  }

  @Override
  public Map.@Nullable Entry<K, V> pollLastEntry() {
    TreeCursor.Span span = span();
    return span.count() == 0 ? null : poll(span.first() + (span.count() - 1) * step);
  }

  private Map.Entry<K, V> poll(int rank) {
    Map.Entry<K, V> entry = map.select(rank);
    map.removeAt(rank, entry.getKey());
    return entry;
  }

  /**
   * Returns the entry in this range that is nearest to the key in a direction, or the entry of the
   * key itself.
   */
  private Map.@Nullable Entry<K, V> nearest(K key, int direction, boolean inclusive) {
    if (direction > 0 ? isBelow(key) : isAbove(key)) {
      return outermost(-direction);
    }
    return ifInRange(map.nearest(key, direction, inclusive));
  }

  private Map.@Nullable Entry<K, V> outermost(int direction) {
    Bound<K> bound = direction > 0 ? high : low;
    return ifInRange(
        bound == null
            ? map.outermost(direction)
            : map.nearest(bound.key(), -direction, bound.inclusive()));
  }

  private Map.@Nullable Entry<K, V> ifInRange(Map.@Nullable Entry<K, V> entry) {
    return entry != null && contains(entry.getKey()) ? entry : null;
  }

  // Views of this view

  @Override
  public @Nullable Comparator<? super K> comparator() {
    return step > 0 ? map.comparator() : Collections.reverseOrder(map.comparator());
  }

  @Override
  public NavigableMap<K, V> descendingMap() {
    return new RangeView<>(map, low, high, -step);
  }

  @Override
  public NavigableMap<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive) {
    return narrowed(new Bound<>(from, fromInclusive), new Bound<>(to, toInclusive));
  }

  @Override
  public NavigableMap<K, V> headMap(K to, boolean inclusive) {
    return narrowed(null, new Bound<>(to, inclusive));
  }

  @Override
  public NavigableMap<K, V> tailMap(K from, boolean inclusive) {
    return narrowed(new Bound<>(from, inclusive), null);
  }

  private RangeView<K, V> narrowed(@Nullable Bound<K> from, @Nullable Bound<K> to) {
    Bound<K> newLow = step > 0 ? from : to;
    Bound<K> newHigh = step > 0 ? to : from;
    if (newLow != null && newHigh != null && map.order().compare(newLow.key(), newHigh.key()) > 0) {
      throw new IllegalArgumentException("range ends before it begins: " + from + " to " + to);
    }
    return new RangeView<>(
        map,
        newLow == null ? low : requireInside(newLow),
        newHigh == null ? high : requireInside(newHigh),
        step);
  }

  /**
   * Returns a new bound after checking that it does not extend this range. It may have the same key
   * as an exclusive bound of this range only if it is exclusive too.
   */
  private Bound<K> requireInside(Bound<K> bound) {
    K key = bound.key();
    map.order().compare(key, key); // Throws if the comparator rejects the key.
    boolean inside =
        bound.inclusive()
            ? contains(key)
            : (low == null || map.order().compare(key, low.key()) >= 0)
                && (high == null || map.order().compare(key, high.key()) <= 0);
    if (!inside) {
      throw new IllegalArgumentException("key outside of the range of this view: " + key);
    }
    return bound;
  }

  // Iteration

  @Override
  Iterator<K> keyIterator() {
    return new TreeCursor.Keys<>(map, span());
  }

  @Override
  Spliterator<K> keySpliterator() {
    return new TreeSpliterator<>(
        this::span,
        span -> new TreeCursor.Keys<>(map, span),
        Spliterator.DISTINCT | Spliterator.SORTED,
        comparator());
  }

  @Override
  Iterator<V> valueIterator() {
    return new TreeCursor.Values<>(map, span());
  }

  @Override
  Spliterator<V> valueSpliterator() {
    return new TreeSpliterator<>(this::span, span -> new TreeCursor.Values<>(map, span), 0, null);
  }

  @Override
  Iterator<Map.Entry<K, V>> entryIterator() {
    return new TreeCursor.Entries<>(map, span());
  }

  @Override
  Spliterator<Map.Entry<K, V>> entrySpliterator() {
    return new TreeSpliterator<>(
        this::span, span -> new TreeCursor.Entries<>(map, span), Spliterator.DISTINCT, null);
  }
}
