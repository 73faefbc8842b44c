package io.ashlar.storage.btree.map;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements the operations of a sorted map, or of a part of one, that can be derived from neighbor
 * searches and iteration. It has no state, so the views that it returns are live.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
abstract class SortedView<K extends @Nullable Object, V extends @Nullable Object>
    extends AbstractMap<K, V> implements NavigableMap<K, V> {
  abstract Iterator<K> keyIterator();

  abstract Spliterator<K> keySpliterator();

  abstract Iterator<V> valueIterator();

  abstract Spliterator<V> valueSpliterator();

  abstract Iterator<Map.Entry<K, V>> entryIterator();

  abstract Spliterator<Map.Entry<K, V>> entrySpliterator();

  static <K extends @Nullable Object> @Nullable K keyOf(Map.@Nullable Entry<K, ?> entry) {
    return entry == null ? null : entry.getKey();
  }

  private static <E> E existing(@Nullable E entry) {
    if (entry == null) {
      throw new NoSuchElementException("no entries");
    }
    return entry;
  }

  @Override
  public @Nullable K lowerKey(K key) {
    return keyOf(lowerEntry(key));
  }

  @Override
  public @Nullable K floorKey(K key) {
    return keyOf(floorEntry(key));
  }

  @Override
  public @Nullable K ceilingKey(K key) {
    return keyOf(ceilingEntry(key));
  }

  @Override
  public @Nullable K higherKey(K key) {
    return keyOf(higherEntry(key));
  }

  @Override
  public K firstKey() {
    return existing(firstEntry()).getKey();
  }

  @Override
  public K lastKey() {
    return existing(lastEntry()).getKey();
  }

  /**
   * Removes a key and returns whether it existed. The previous value does not reveal this, because
   * it may be null.
   */
  boolean removeKey(@Nullable Object key) {
    boolean found = containsKey(key);
    remove(key);
    return found;
  }

  @Override
  public void forEach(BiConsumer<? super K, ? super V> action) {
    entryIterator().forEachRemaining(entry -> action.accept(entry.getKey(), entry.getValue()));
  }

  @Override
  public NavigableMap<K, V> subMap(K from, K to) {
    return subMap(from, true, to, false);
  }

  @Override
  public NavigableMap<K, V> headMap(K to) {
    return headMap(to, false);
  }

  @Override
  public NavigableMap<K, V> tailMap(K from) {
    return tailMap(from, true);
  }

  @Override
  public NavigableSet<K> navigableKeySet() {
    return new KeySetView<>(this);
  }

  @Override
  public Set<K> keySet() {
    return navigableKeySet();
  }

  @Override
  public NavigableSet<K> descendingKeySet() {
    return descendingMap().navigableKeySet();
  }

  @Override
  public Collection<V> values() {
    return new Values();
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new Entries();
  }

  private final class Values extends AbstractCollection<V> {
    @Override
    public Iterator<V> iterator() {
      return valueIterator();
    }

    @Override
    public Spliterator<V> spliterator() {
      return valueSpliterator();
    }

    @Override
    public int size() {
      return SortedView.this.size();
    }

    @Override
    public boolean isEmpty() {
      return SortedView.this.isEmpty();
    }

    @Override
    public void clear() {
      SortedView.this.clear();
    }
  }

  private final class Entries extends AbstractSet<Map.Entry<K, V>> {
    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
      return entryIterator();
    }

    @Override
    public Spliterator<Map.Entry<K, V>> spliterator() {
      return entrySpliterator();
    }

    @Override
    public int size() {
      return SortedView.this.size();
    }

    @Override
    public boolean isEmpty() {
      return SortedView.this.isEmpty();
    }

    @Override
    public void clear() {
      SortedView.this.clear();
    }

    @Override
    public boolean contains(@Nullable Object object) {
      if (!(object instanceof Map.Entry<?, ?> entry)) {
        return false;
      }
      Object value = get(entry.getKey());
      return Objects.equals(value, entry.getValue())
          && (value != null || containsKey(entry.getKey()));
    }

    @Override
    public boolean remove(@Nullable Object object) {
      return object instanceof Map.Entry<?, ?> entry
          && SortedView.this.remove(entry.getKey(), entry.getValue());
    }
  }
}
