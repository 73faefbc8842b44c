package io.ashlar.cache;

import io.ashlar.cache.load.WriteCoordinator;
import io.ashlar.cache.store.EntryReader;
import io.ashlar.cache.table.HashTable;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The map view of a cache; see {@link Cache#asMap} for its contract.
 *
 * <p>Every change that depends on user code, be it a function or a value's {@code equals}, runs
 * while it owns its key ({@link WriteCoordinator#update}). Comparing first and swapping afterwards
 * would not do, because a function may change the value in place. It does suffice if the outcome of
 * the comparison cannot change, as for a string or for the very same object.
 *
 * <p>The views override every bulk operation of the inherited classes, because some of those assume
 * that nothing changes while they run.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
final class CacheMap<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V> {
  private final BoundedCache<K, V> cache;
  private final EntryReader<K, V> reader;
  private final WriteCoordinator<K, V> writes;

  CacheMap(BoundedCache<K, V> cache, EntryReader<K, V> reader, WriteCoordinator<K, V> writes) {
    this.cache = cache;
    this.reader = reader;
    this.writes = writes;
  }

  @Override
  public int size() {
    return (int) Math.min(Integer.MAX_VALUE, cache.size());
  }

  @Override
  public boolean isEmpty() {
    return cache.size() == 0;
  }

  @Override
  public @Nullable V get(Object key) {
    return cache.getIfPresent(unchecked(key));
  }

  @Override
  public boolean containsKey(Object key) {
    return peek(key) != null;
  }

  @Override
  public boolean containsValue(Object value) {
    Objects.requireNonNull(value, "value");
    List<io.ashlar.cache.table.Entry<K, V>> entries = new ArrayList<>();
    List<@Nullable K> keys = new ArrayList<>();
    for (long position = 0; position != HashTable.END; ) {
      position = cache.fetch(position, entries, keys);
      for (int i = 0; i < entries.size(); i++) {
        if (holds(keys.get(i), entries.get(i), value)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Compares the stored value first, because reading the clock for each entry would cost more. */
  private boolean holds(@Nullable K key, io.ashlar.cache.table.Entry<K, V> entry, Object value) {
    V stored = entry.value(); // null if the entry has just been removed or replaced
    return key != null
        && (stored == null || value.equals(stored))
        && value.equals(cache.peek(key, entry));
  }

  @Override
  public @Nullable V put(K key, V value) {
    return writes.put(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    Objects.requireNonNull(value, "value");
    V present = cache.use(key);
    return present != null ? present : writes.putIfAbsent(key, value);
  }

  @Override
  public @Nullable V remove(Object key) {
    return writes.put(unchecked(key), null);
  }

  @Override
  public boolean remove(Object key, @Nullable Object value) {
    K typed = unchecked(key);
    return value != null && replaceIf(typed, value, null) != null;
  }

  @Override
  public @Nullable V replace(K key, V value) {
    return replaceIf(key, /* expected= */ null, Objects.requireNonNull(value, "value"));
  }

  @Override
  public boolean replace(K key, V oldValue, V newValue) {
    Objects.requireNonNull(oldValue, "oldValue");
    Objects.requireNonNull(newValue, "newValue");
    return replaceIf(key, oldValue, newValue) != null;
  }

  /**
   * Replaces a value that is present and matches.
   *
   * @param expected the value to replace, or null for any value
   * @param next the new value, or null to remove the key
   * @return the replaced value, or null if nothing has changed
   */
  private @Nullable V replaceIf(K key, @Nullable Object expected, @Nullable V next) {
    int hash = reader.hash(Objects.requireNonNull(key, "key"));
    io.ashlar.cache.table.Entry<K, V> found = reader.find(key, hash);
    V seen = found == null ? null : found.value();
    if (seen != null && alwaysMatches(expected, seen) && writes.tryReplace(key, hash, seen, next)) {
      return seen;
    } else if (found == null || cache.peek(key, found) == null) {
      return null;
    }
    return writes.updateIfPresent(
        key,
        (entry, present) -> {
          if (expected != null && !expected.equals(present)) {
            return null;
          }
          entry.set(next);
          return present;
        });
  }

  /** Returns whether a value matches now, and would match whatever a function does to it. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean alwaysMatches(@Nullable Object expected, Object value) {
    boolean isImmutable =
        value instanceof String || value instanceof Long || value instanceof Integer;
    return expected == null || expected == value || (isImmutable && value.equals(expected));
  }

  @Override
  public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> function) {
    Objects.requireNonNull(function, "function");
    V present = cache.getIfPresent(key);
    if (present != null) {
      return present;
    }
    return writes.update(
        key,
        entry -> {
          if (entry.value() != null) {
            return entry.value();
          }
          V computed = function.apply(key);
          return computed == null ? null : entry.set(computed);
        });
  }

  @Override
  public @Nullable V computeIfPresent(
      K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
    Objects.requireNonNull(function, "function");
    if (!containsKey(key)) {
      return null;
    }
    return writes.updateIfPresent(key, (entry, present) -> entry.set(function.apply(key, present)));
  }

  @Override
  public @Nullable V compute(
      K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(function, "function");
    return writes.update(key, entry -> entry.set(function.apply(key, entry.value())));
  }

  @Override
  public @Nullable V merge(
      K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(function, "function");
    return compute(
        key, (same, present) -> present == null ? value : function.apply(present, value));
  }

  @Override
  public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
    Objects.requireNonNull(function, "function");
    for (K key : keySet()) {
      computeIfPresent(
          key,
          (k, seen) -> Objects.requireNonNull(function.apply(k, seen), "the function's result"));
    }
  }

  @Override
  public void clear() {
    cache.invalidateAll();
  }

  @Override
  public Set<K> keySet() {
    return new Keys();
  }

  @Override
  public Collection<V> values() {
    return new Values();
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new Entries();
  }

  /** Removes the entries that match, unless their values have changed since they were tested. */
  private boolean removeEntriesIf(Predicate<? super Map.Entry<K, V>> predicate) {
    Objects.requireNonNull(predicate, "predicate");
    boolean removed = false;
    for (Map.Entry<K, V> entry : entrySet()) {
      removed |= predicate.test(entry) && remove(entry.getKey(), entry.getValue());
    }
    return removed;
  }

  /** Returns an iterator over the keys or the values. */
  private <T> Iterator<T> iterate(Function<Map.Entry<K, V>, T> part) {
    Iterator<Map.Entry<K, V>> entries = new EntryIterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return entries.hasNext();
      }

      @Override
      public T next() {
        return part.apply(entries.next());
      }

      @Override
      public void remove() {
        entries.remove();
      }
    };
  }

  /** Returns a spliterator that does not promise a size, which other threads may change. */
  private static <T> Spliterator<T> concurrent(Iterator<T> iterator) {
    return Spliterators.spliteratorUnknownSize(
        iterator, Spliterator.CONCURRENT | Spliterator.NONNULL);
  }

  private @Nullable V peek(Object key) {
    return cache.peek(unchecked(key));
  }

  /**
   * Casts the key. A key of another type equals none of the cache's keys, unless its {@code equals}
   * claims otherwise.
   */
  @SuppressWarnings("unchecked")
  private K unchecked(Object key) {
    return (K) Objects.requireNonNull(key, "key");
  }

  private final class Keys extends AbstractSet<K> {
    @Override
    public Iterator<K> iterator() {
      return iterate(Map.Entry::getKey);
    }

    @Override
    public int size() {
      return CacheMap.this.size();
    }

    @Override
    public boolean contains(Object key) {
      return containsKey(key);
    }

    @Override
    public boolean remove(Object key) {
      return CacheMap.this.remove(key) != null;
    }

    @Override
    public boolean removeAll(Collection<?> keys) {
      boolean removed = false;
      for (Object key : keys) {
        removed |= remove(key);
      }
      return removed;
    }

    @Override
    public boolean retainAll(Collection<?> keys) {
      Objects.requireNonNull(keys, "keys");
      return removeIf(key -> !keys.contains(key));
    }

    @Override
    public boolean removeIf(Predicate<? super K> predicate) {
      return cache.removeKeysIf(predicate);
    }

    @Override
    public void clear() {
      CacheMap.this.clear();
    }

    @Override
    public Spliterator<K> spliterator() {
      return concurrent(iterator());
    }
  }

  private final class Values extends AbstractCollection<V> {
    @Override
    public Iterator<V> iterator() {
      return iterate(Map.Entry::getValue);
    }

    @Override
    public int size() {
      return CacheMap.this.size();
    }

    @Override
    public boolean contains(Object value) {
      return containsValue(value);
    }

    @Override
    public boolean removeAll(Collection<?> values) {
      Objects.requireNonNull(values, "values");
      return removeIf(values::contains);
    }

    @Override
    public boolean retainAll(Collection<?> values) {
      Objects.requireNonNull(values, "values");
      return removeIf(value -> !values.contains(value));
    }

    @Override
    public boolean removeIf(Predicate<? super V> predicate) {
      Objects.requireNonNull(predicate, "predicate");
      return removeEntriesIf(entry -> predicate.test(entry.getValue()));
    }

    @Override
    public void clear() {
      CacheMap.this.clear();
    }

    @Override
    public Spliterator<V> spliterator() {
      return concurrent(iterator());
    }
  }

  private final class Entries extends AbstractSet<Map.Entry<K, V>> {
    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
      return new EntryIterator();
    }

    @Override
    public int size() {
      return CacheMap.this.size();
    }

    @Override
    public boolean contains(Object entry) {
      return entry instanceof Map.Entry<?, ?> e
          && e.getKey() != null
          && e.getValue() != null
          && e.getValue().equals(peek(e.getKey()));
    }

    @Override
    public boolean remove(Object entry) {
      return entry instanceof Map.Entry<?, ?> e
          && e.getKey() != null
          && CacheMap.this.remove(e.getKey(), e.getValue());
    }

    @Override
    public boolean removeAll(Collection<?> entries) {
      boolean removed = false;
      for (Object entry : entries) {
        removed |= remove(entry);
      }
      return removed;
    }

    @Override
    public boolean retainAll(Collection<?> entries) {
      Objects.requireNonNull(entries, "entries");
      return removeIf(entry -> !entries.contains(entry));
    }

    @Override
    public boolean removeIf(Predicate<? super Map.Entry<K, V>> predicate) {
      return removeEntriesIf(predicate);
    }

    @Override
    public void clear() {
      CacheMap.this.clear();
    }

    @Override
    public Spliterator<Map.Entry<K, V>> spliterator() {
      return concurrent(iterator());
    }
  }

  /** Fetches some entries at a time and returns each with its value at the time it is reached. */
  private final class EntryIterator implements Iterator<Map.Entry<K, V>> {
    private final List<io.ashlar.cache.table.Entry<K, V>> fetched = new ArrayList<>();

    /** The keys of the fetched entries; null for a weak key that was collected. */
    private final List<@Nullable K> keys = new ArrayList<>();

    private int index;
    private long position;
    private @Nullable WriteThroughEntry upcoming;
    private @Nullable WriteThroughEntry current;

    @Override
    public boolean hasNext() {
      while (upcoming == null) {
        if (index < keys.size()) {
          upcoming = read(keys.get(index), fetched.get(index));
          index++;
        } else if (position == HashTable.END) {
          return false;
        } else {
          position = cache.fetch(position, fetched, keys);
          index = 0;
        }
      }
      return true;
    }

    private @Nullable WriteThroughEntry read(
        @Nullable K key, io.ashlar.cache.table.Entry<K, V> entry) {
      if (key == null) {
        return null;
      }
      V value = cache.peek(key, entry);
      return value == null ? null : new WriteThroughEntry(key, value);
    }

    @Override
    public Map.Entry<K, V> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      current = upcoming;
      upcoming = null;
      return Objects.requireNonNull(current);
    }

    @Override
    public void remove() {
      if (current == null) {
        throw new IllegalStateException("no entry to remove: call next first");
      }
      // Removes only the value that was returned, not one that has replaced it.
      CacheMap.this.remove(current.getKey(), current.getValue());
      current = null;
    }
  }

  /** An entry as the iterator returned it. Setting its value also sets the value in the cache. */
  private final class WriteThroughEntry extends SimpleEntry<K, V> {
    private static final long serialVersionUID = 1L;

    WriteThroughEntry(K key, V value) {
      super(key, value);
    }

    @Override
    public V setValue(V value) {
      if (replace(getKey(), value) == null) { // Unlike put, it keeps the entry's own expiry.
        cache.put(getKey(), value);
      }
      return super.setValue(value);
    }
  }
}
