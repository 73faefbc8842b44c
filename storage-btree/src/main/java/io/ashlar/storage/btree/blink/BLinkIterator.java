package io.ashlar.storage.btree.blink;

import io.ashlar.storage.btree.blink.BLinkNode.Leaf;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a range leaf by leaf. Each leaf is shown as it was when the iterator reached it.
 *
 * <p>Steps never fail and never return an entry twice. The contents of a leaf are immutable, and
 * the next leaf is found by the upper bound of the current one, wherever that position is in the
 * tree by then.
 */
public final class BLinkIterator<K, V, T> implements Iterator<T> {

  public enum Direction {
    ASCENDING,
    DESCENDING
  }

  /** Creates the element for an entry. */
  @FunctionalInterface
  public interface Element<K, V, T> {
    public T of(Leaf<K, V> leaf, int index);
  }

  private final BLinkTree<K, V> tree;
  private final Direction direction;
  private final Element<K, V, T> element;

  /** The part of the range beyond the current leaf, or null if there is none. */
  private @Nullable BLinkRange<K, V> rest;

  private @Nullable Leaf<K, V> leaf;

  /** The position of the next entry in the leaf. */
  private int index;

  /** The position after the last entry in the leaf. */
  private int end;

  /** The leaf of the last element returned, or null if there is none to remove. */
  private @Nullable Leaf<K, V> lastLeaf;

  private int lastIndex;

  /**
   * An earlier leaf of a descending iteration, the number of steps since then, and the number after
   * which another leaf is marked (Brent 1980). No leaf is reached twice, unless the comparator
   * contradicts itself. Without this check, such an iteration could go around in a cycle.
   */
  private @Nullable Leaf<K, V> mark;

  private int steps;
  private int stepsToNextMark = 1;

  public BLinkIterator(BLinkRange<K, V> range, Direction direction, Element<K, V, T> element) {
    this.tree = range.tree();
    this.direction = direction;
    this.element = element;
    this.rest = range;
  }

  @Override
  public boolean hasNext() {
    while (index == end) {
      if (rest == null) {
        return false;
      }
      reach(rest);
    }
    return true;
  }

  private void reach(BLinkRange<K, V> range) {
    if (direction == Direction.ASCENDING) {
      leaf = leaf == null ? tree.leafAfter(range.low()) : tree.leafAfter(leaf);
      index = range.begin(leaf);
      end = Math.max(index, range.end(leaf));
      rest = range.after(leaf);
    } else {
      leaf = tree.leafBefore(range.high());
      end = range.begin(leaf) - 1;
      index = Math.max(end, range.end(leaf) - 1);
      rest = isMarked(leaf) ? null : range.before(leaf);
    }
  }

  private boolean isMarked(Leaf<K, V> reached) {
    if (BLinkTree.isSame(reached, mark)) {
      return true;
    }
    if (++steps == stepsToNextMark) {
      mark = reached;
      steps = 0;
      stepsToNextMark *= 2;
    }
    return false;
  }

  @Override
  public T next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    Leaf<K, V> current = Objects.requireNonNull(leaf);
    int position = index;
    index = direction == Direction.ASCENDING ? position + 1 : position - 1;
    lastLeaf = current;
    lastIndex = position;
    return element.of(current, position);
  }

  @Override
  public void remove() {
    if (lastLeaf == null) {
      throw new IllegalStateException("no entry to remove: next() comes first");
    }
    tree.remove(lastLeaf.key(lastIndex), BLinkTree.Condition.ALWAYS, null);
    lastLeaf = null;
  }
}
