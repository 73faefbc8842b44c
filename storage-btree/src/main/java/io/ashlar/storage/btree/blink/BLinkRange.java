package io.ashlar.storage.btree.blink;

import io.ashlar.storage.btree.blink.BLinkNode.Leaf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a tree between two cuts. It always reflects the current state of the tree.
 *
 * @param low the lower end, or null for the beginning of the tree
 * @param high the upper end, or null for the end of the tree
 */
public record BLinkRange<K, V>(BLinkTree<K, V> tree, @Nullable Cut<K> low, @Nullable Cut<K> high) {

  public boolean contains(K key) {
    return (low == null || !isBefore(key, low)) && (high == null || isBefore(key, high));
  }

  private boolean isBefore(K key, Cut<K> cut) {
    int sign = tree.compare(key, cut.key());
    return sign < 0 || (sign == 0 && cut.isAfter());
  }

  private boolean isEarlier(Cut<K> cut, Cut<K> other) {
    int sign = tree.compare(cut.key(), other.key());
    return sign < 0 || (sign == 0 && !cut.isAfter() && other.isAfter());
  }

  /**
   * Returns a part of this range. Null leaves the respective end unchanged.
   *
   * @throws IllegalArgumentException if an inclusive end is not in this range, or an exclusive one
   *     is neither in it nor one of its ends, as in a {@link java.util.TreeMap}
   */
  public BLinkRange<K, V> part(@Nullable Cut<K> from, @Nullable Cut<K> to) {
    if (from != null && to != null && tree.compare(from.key(), to.key()) > 0) {
      throw new IllegalArgumentException("a range from " + from.key() + " to " + to.key());
    }
    if (from != null) {
      checkInside(from, !from.isAfter());
    }
    if (to != null) {
      checkInside(to, to.isAfter());
    }
    return new BLinkRange<>(tree, from == null ? low : from, to == null ? high : to);
  }

  private void checkInside(Cut<K> end, boolean inclusive) {
    K key = end.key();
    tree.compare(key, key);
    boolean inside =
        inclusive
            ? contains(key)
            : (low == null || tree.compare(key, low.key()) >= 0)
                && (high == null || tree.compare(key, high.key()) <= 0);
    if (!inside) {
      throw new IllegalArgumentException(end + " is outside of this view: " + this);
    }
  }

  /** Returns the first entry after {@code cut}, or the first of all if it is null. */
  public Map.@Nullable Entry<K, V> firstAfter(@Nullable Cut<K> cut) {
    boolean outside = cut == null || (low != null && isEarlier(cut, low));
    Map.Entry<K, V> entry = tree.firstAfter(outside ? low : cut);
    return entry == null || (high != null && !isBefore(entry.getKey(), high)) ? null : entry;
  }

  /** Returns the last entry before {@code cut}, or the last of all if it is null. */
  public Map.@Nullable Entry<K, V> lastBefore(@Nullable Cut<K> cut) {
    boolean outside = cut == null || (high != null && isEarlier(high, cut));
    Map.Entry<K, V> entry = tree.lastBefore(outside ? high : cut);
    return entry == null || (low != null && isBefore(entry.getKey(), low)) ? null : entry;
  }

  /** Returns the position in {@code leaf} of the first entry in this range. */
  int begin(Leaf<K, V> leaf) {
    if (low == null || (BLinkTree.isSame(low.key(), leaf.low) && !low.isAfter())) {
      return 0;
    }
    return leaf.countBefore(low);
  }

  /** Returns the position in {@code leaf} after the last entry in this range. */
  public int end(Leaf<K, V> leaf) {
    return high == null ? leaf.size() : leaf.countBefore(high);
  }

  /**
   * Returns the number of entries. While other threads write, it is the number that an iteration
   * would have returned.
   */
  public long size() {
    if (low == null && high == null) {
      return tree.size();
    }
    long size = 0;
    BLinkRange<K, V> rest = this;
    Leaf<K, V> leaf = tree.leafAfter(low);
    while (true) {
      size += Math.max(0, end(leaf) - rest.begin(leaf));
      rest = rest.after(leaf);
      if (rest == null) {
        return size;
      }
      leaf = tree.leafAfter(leaf);
    }
  }

  /** Returns the part of this range after {@code leaf}, or null if there is none. */
  public @Nullable BLinkRange<K, V> after(Leaf<K, V> leaf) {
    if (leaf.high == null || (high != null && !isBefore(leaf.high, high))) {
      return null;
    }
    return new BLinkRange<>(tree, Cut.before(leaf.high), high);
  }

  /** Returns the part of this range before {@code leaf}, or null if there is none. */
  public @Nullable BLinkRange<K, V> before(Leaf<K, V> leaf) {
    if (leaf.low == null || (low != null && isBefore(leaf.low, low))) {
      return null;
    }
    return new BLinkRange<>(tree, low, Cut.before(leaf.low));
  }

  public void clear() {
    tree.removeBetween(low, high);
  }

  /** Returns a description for messages. */
  @Override
  public String toString() {
    return (low == null ? "all" : "from " + low) + (high == null ? "" : " up to " + high);
  }
}
