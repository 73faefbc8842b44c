package io.ashlar.storage.btree.blink;

import io.ashlar.storage.btree.blink.BLinkIterator.Direction;
import io.ashlar.storage.btree.blink.BLinkIterator.Element;
import io.ashlar.storage.btree.blink.BLinkNode.Leaf;
import java.util.Comparator;
import java.util.Spliterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a range at separators of the tree, until traversal begins.
 *
 * <p>Counting the entries of a range would take longer than reading the first of them. The estimate
 * is therefore the size of the whole map.
 */
public final class BLinkSpliterator<K, V, T> implements Spliterator<T> {
  private final Direction direction;
  private final Element<K, V, T> element;
  private final int characteristics;
  private final @Nullable Comparator<? super T> comparator;
  private BLinkRange<K, V> range;
  private long estimate;

  /** Null until the first step. */
  private @Nullable BLinkIterator<K, V, T> iterator;

  private BLinkSpliterator(
      BLinkRange<K, V> range,
      long estimate,
      Direction direction,
      Element<K, V, T> element,
      int characteristics,
      @Nullable Comparator<? super T> comparator) {
    this.range = range;
    this.estimate = estimate;
    this.direction = direction;
    this.element = element;
    this.characteristics = characteristics;
    this.comparator = comparator;
  }

  /** Returns a spliterator over elements that may not be distinct. */
  public static <K, V, T> Spliterator<T> of(
      BLinkRange<K, V> range, Direction direction, Element<K, V, T> element) {
    int characteristics = ORDERED | NONNULL | CONCURRENT;
    return new BLinkSpliterator<>(
        range, range.tree().size(), direction, element, characteristics, null);
  }

  /**
   * Returns a spliterator over keys, in the order of the comparator, or in natural order if it is
   * null.
   */
  public static <K, V> Spliterator<K> ofKeys(
      BLinkRange<K, V> range, Direction direction, @Nullable Comparator<? super K> comparator) {
    int characteristics = ORDERED | NONNULL | CONCURRENT | DISTINCT | SORTED;
    return new BLinkSpliterator<K, V, K>(
        range, range.tree().size(), direction, Leaf::key, characteristics, comparator);
  }

  @Override
  public boolean tryAdvance(Consumer<? super T> action) {
    BLinkIterator<K, V, T> steps = steps();
    if (!steps.hasNext()) {
      return false;
    }
    action.accept(steps.next());
    return true;
  }

  @Override
  public void forEachRemaining(Consumer<? super T> action) {
    steps().forEachRemaining(action);
  }

  private BLinkIterator<K, V, T> steps() {
    if (iterator == null) {
      iterator = new BLinkIterator<>(range, direction, element);
    }
    return iterator;
  }

  @Override
  public @Nullable Spliterator<T> trySplit() {
    K middle = iterator == null ? range.tree().middle(range.low(), range.high()) : null;
    if (middle == null) {
      return null;
    }
    Cut<K> cut = Cut.before(middle);
    BLinkRange<K, V> lower = range.part(null, cut);
    BLinkRange<K, V> upper = range.part(cut, null);
    boolean ascending = direction == Direction.ASCENDING;
    range = ascending ? upper : lower;
    estimate /= 2;
    return new BLinkSpliterator<>(
        ascending ? lower : upper, estimate, direction, element, characteristics, comparator);
  }

  @Override
  public long estimateSize() {
    return estimate;
  }

  @Override
  public int characteristics() {
    return characteristics;
  }

  @Override
  public @Nullable Comparator<? super T> getComparator() {
    if (!hasCharacteristics(SORTED)) {
      throw new IllegalStateException("the elements are not sorted by themselves");
    }
    return comparator;
  }
}
