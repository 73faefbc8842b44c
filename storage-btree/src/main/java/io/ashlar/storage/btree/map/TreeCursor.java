package io.ashlar.storage.btree.map;

import io.ashlar.storage.btree.map.counted.CountedTree;
import io.ashlar.storage.btree.map.counted.EntryLeaf;
import io.ashlar.storage.btree.map.counted.Leaf;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a number of entries, leaf by leaf, in either direction.
 *
 * <p>The cursor stores the number of remaining entries instead of an end position, because the
 * number stays correct when entries behind the cursor are removed. After {@link #remove()} the next
 * entry may be in another leaf. It is found again by its rank. A search by key could throw an
 * exception after the entry has already been removed.
 */
abstract class TreeCursor<
        K extends @Nullable Object, V extends @Nullable Object, T extends @Nullable Object>
    implements Iterator<T> {
  final BPlusTreeMap<K, V> map;
  private final int step;
  private EntryLeaf leaf;
  private int index;
  private int remaining;

  /** The exclusive end rank, in the direction of iteration. */
  private int end;

  private int expectedModifications;

  /** The leaf of the last entry returned, or null if there is none to remove. */
  private @Nullable EntryLeaf returnedLeaf;

  private int returnedIndex;

  TreeCursor(BPlusTreeMap<K, V> map, Span span) {
    this.map = map;
    this.step = span.step();
    this.remaining = span.count();
    this.end = span.first() + step * remaining;
    this.expectedModifications = span.modifications();
    if (remaining == 0) {
      this.leaf = (EntryLeaf) map.tree.last;
    } else {
      checkUnmodified();
      CountedTree.Place place = map.tree.placeAt(span.first());
      this.leaf = (EntryLeaf) place.leaf();
      this.index = place.index();
    }
  }

  /** Returns this cursor's element for an entry. */
  abstract T item(EntryLeaf leaf, int index);

  @Override
  public final boolean hasNext() {
    return remaining > 0;
  }

  @Override
  public final T next() {
    if (remaining == 0) {
      throw new NoSuchElementException();
    }
    checkUnmodified();
    EntryLeaf from = leaf;
    int at = index;
    returnedLeaf = from;
    returnedIndex = at;
    remaining--;
    index = at + step;
    if (index < 0 || index >= from.size) {
      enterNextLeaf();
    }
    return item(from, at);
  }

  private void enterNextLeaf() {
    Leaf next = step > 0 ? leaf.next : leaf.previous;
    if (next != null) {
      leaf = (EntryLeaf) next;
      index = step > 0 ? 0 : next.size - 1;
    }
  }

  @Override
  public final void forEachRemaining(Consumer<? super T> action) {
    while (remaining > 0) {
      EntryLeaf from = leaf;
      int at = index;
      int countInLeaf = Math.min(remaining, step > 0 ? from.size - at : at + 1);
      for (int i = 0; i < countInLeaf; i++, at += step) {
        checkUnmodified();
        action.accept(item(from, at));
      }
      remaining -= countInLeaf;
      returnedLeaf = from;
      returnedIndex = at - step;
      enterNextLeaf();
    }
    checkUnmodified();
  }

  @Override
  public final void remove() {
    EntryLeaf from = returnedLeaf;
    if (from == null) {
      throw new IllegalStateException("next() has not been called since the last removal");
    }
    checkUnmodified();
    map.removeAt(end - step * (remaining + 1), from.key(returnedIndex));
    returnedLeaf = null;
    expectedModifications = map.tree.modifications;
    if (step > 0) {
      end--;
    }
    if (remaining > 0) {
      CountedTree.Place place = map.tree.placeAt(end - step * remaining);
      leaf = (EntryLeaf) place.leaf();
      index = place.index();
    }
  }

  private void checkUnmodified() {
    if (map.tree.modifications != expectedModifications) {
      throw new ConcurrentModificationException();
    }
  }

  /**
   * A range of entries to iterate over.
   *
   * @param first the rank of the first entry
   * @param count the number of entries
   * @param step 1 for ascending ranks, -1 for descending ones
   * @param modifications the tree's modification count for which these ranks are valid
   */
  record Span(int first, int count, int step, int modifications) {
    /** Returns the first {@code part} entries. */
    Span head(int part) {
      return new Span(first, part, step, modifications);
    }

    /** Returns all entries except the first {@code part}. */
    Span tail(int part) {
      return new Span(first + part * step, count - part, step, modifications);
    }
  }

  /** Iterates over keys. */
  static final class Keys<K extends @Nullable Object, V extends @Nullable Object>
      extends TreeCursor<K, V, K> {
    Keys(BPlusTreeMap<K, V> map, Span span) {
      super(map, span);
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // the comparator may support null keys
    K item(EntryLeaf leaf, int index) {
      return (K) leaf.key(index);
    }
  }

  /** Iterates over values. */
  static final class Values<K extends @Nullable Object, V extends @Nullable Object>
      extends TreeCursor<K, V, V> {
    Values(BPlusTreeMap<K, V> map, Span span) {
      super(map, span);
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // values may be null
    V item(EntryLeaf leaf, int index) {
      return (V) leaf.value(index);
    }
  }

  /** Iterates over entries that write through to the map. */
  static final class Entries<K extends @Nullable Object, V extends @Nullable Object>
      extends TreeCursor<K, V, Map.Entry<K, V>> {
    Entries(BPlusTreeMap<K, V> map, Span span) {
      super(map, span);
    }

    @Override
    Map.Entry<K, V> item(EntryLeaf leaf, int index) {
      return new LiveEntry<>(map, leaf, index);
    }
  }
}
