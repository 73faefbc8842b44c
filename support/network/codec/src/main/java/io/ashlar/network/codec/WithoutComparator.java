package io.ashlar.network.codec;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Restored collections whose comparator could not be stored. They iterate in the right order, so
 * they can be copied. Whatever would need the comparator throws instead of giving another result
 * than the original: every change, and a search for an absent key, which the comparator might have
 * found in another spelling.
 */
final class WithoutComparator {
  private WithoutComparator() {}

  private static UnsupportedOperationException needsComparator() {
    return new UnsupportedOperationException(
        "this collection was restored without its comparator, so it is read-only: when you restore the state, copy it into a new collection with that comparator");
  }

  static final class ReadOnlyMap<K, V> extends AbstractMap<K, V> {
    private final Map<K, V> entries;

    ReadOnlyMap(Map<K, V> entries) {
      this.entries = Collections.unmodifiableMap(entries);
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
      return entries.entrySet();
    }

    @Override
    public boolean containsKey(Object key) {
      if (!entries.containsKey(key)) {
        throw needsComparator();
      }
      return true;
    }

    @Override
    public @Nullable V get(Object key) {
      return containsKey(key) ? entries.get(key) : null;
    }

    @Override
    public V put(K key, V value) {
      throw needsComparator();
    }

    @Override
    public V remove(Object key) {
      throw needsComparator();
    }
  }

  static final class ReadOnlySet<E> extends AbstractSet<E> {
    private final Set<E> elements;

    ReadOnlySet(Collection<E> elements) {
      this.elements = Collections.unmodifiableSet(new LinkedHashSet<>(elements));
    }

    @Override
    public Iterator<E> iterator() {
      return elements.iterator();
    }

    @Override
    public int size() {
      return elements.size();
    }

    @Override
    public boolean contains(Object element) {
      if (!elements.contains(element)) {
        throw needsComparator();
      }
      return true;
    }

    @Override
    public boolean add(E element) {
      throw needsComparator();
    }

    @Override
    public boolean remove(Object element) {
      throw needsComparator();
    }

    @Override
    @SuppressWarnings("UndefinedEquals") // as for any set, but without a search in this one
    public boolean equals(@Nullable Object other) {
      return elements.equals(other);
    }

    @Override
    public int hashCode() {
      return elements.hashCode();
    }
  }

  static final class ReadOnlyList<E> extends AbstractList<E> {
    private final List<E> elements;

    ReadOnlyList(Collection<E> elements) {
      this.elements = new ArrayList<>(elements);
    }

    @Override
    public E get(int index) {
      return elements.get(index);
    }

    @Override
    public int size() {
      return elements.size();
    }

    @Override
    public void add(int index, E element) {
      throw needsComparator();
    }

    @Override
    public E remove(int index) {
      throw needsComparator();
    }
  }
}
