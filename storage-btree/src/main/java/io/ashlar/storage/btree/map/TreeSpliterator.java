package io.ashlar.storage.btree.map;

import java.util.Comparator;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Splits a range of entries into exact halves, because the tree can find the entry of any rank.
 *
 * <p>It determines the range on first use, and creates cursors only for the parts that are
 * traversed.
 */
final class TreeSpliterator<T extends @Nullable Object> implements Spliterator<T> {
  private final Supplier<TreeCursor.Span> source;
  private final Function<TreeCursor.Span, TreeCursor<?, ?, T>> cursors;
  private final int characteristics;
  private final @Nullable Comparator<? super T> comparator;
  private TreeCursor.@Nullable Span span;

  /** Iterates over the remaining span, or null before traversal begins. */
  private @Nullable TreeCursor<?, ?, T> cursor;

  TreeSpliterator(
      Supplier<TreeCursor.Span> source,
      Function<TreeCursor.Span, TreeCursor<?, ?, T>> cursors,
      int characteristics,
      @Nullable Comparator<? super T> comparator) {
    this.source = source;
    this.cursors = cursors;
    this.characteristics = characteristics | ORDERED | SIZED | SUBSIZED;
    this.comparator = comparator;
  }

  private TreeCursor.Span span() {
    if (span == null) {
      span = source.get();
    }
    return span;
  }

  private TreeCursor<?, ?, T> cursor() {
    if (cursor == null) {
      cursor = cursors.apply(span());
    }
    return cursor;
  }

  @Override
  public boolean tryAdvance(Consumer<? super T> action) {
    if (!cursor().hasNext()) {
      return false;
    }
    span = span().tail(1);
    action.accept(cursor().next());
    return true;
  }

  @Override
  public void forEachRemaining(Consumer<? super T> action) {
    TreeCursor<?, ?, T> rest = cursor();
    span = span().tail(span().count());
    rest.forEachRemaining(action);
  }

  @Override
  public @Nullable Spliterator<T> trySplit() {
    TreeCursor.Span whole = span();
    int half = whole.count() / 2;
    if (half == 0) {
      return null;
    }
    span = whole.tail(half);
    cursor = null;
    return new TreeSpliterator<>(() -> whole.head(half), cursors, characteristics, comparator);
  }

  @Override
  public long estimateSize() {
    return span().count();
  }

  @Override
  public int characteristics() {
    return characteristics;
  }

  @Override
  public @Nullable Comparator<? super T> getComparator() {
    if ((characteristics & SORTED) == 0) {
      throw new IllegalStateException("not sorted");
    }
    return comparator;
  }
}
