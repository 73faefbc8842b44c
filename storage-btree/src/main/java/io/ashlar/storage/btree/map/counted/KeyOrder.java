package io.ashlar.storage.btree.map.counted;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.map.KeyPrefixComparator;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Finds keys in sorted arrays: the search within a node.
 *
 * <p>Comparing two keys requires loading both from memory. In a tree of a million entries, this
 * causes a cache miss for each of the 20 comparisons of a binary search, which makes a plain B+tree
 * no faster than a red-black tree. Therefore each key is stored with its <em>key prefix</em>: 64
 * bits with the same order (Graefe 2011, section 3.5, "poor man's normalized keys"; Lomet 2001).
 * The prefixes of a node are one {@code long[]}. A search loads only those keys whose prefixes
 * equal that of the target. For {@code Integer}, {@code Long} and {@code Double} it loads none,
 * because the prefix represents the whole key.
 */
public final class KeyOrder {
  /** The number of prefixes in a cache line. */
  private static final int PREFIXES_PER_LINE = 8;

  /** A binary search narrows larger ranges down to this many prefixes before they are scanned. */
  private static final int MAX_SCANNED_PREFIXES = 128;

  private final Comparator<@Nullable Object> comparator;
  private final @Nullable KeyPrefixComparator<@Nullable Object> prefixes;
  private final boolean exact;

  /** The natural ordering, without prefixes. */
  @SuppressWarnings("unchecked") // fails for keys that are not comparable, as in any sorted map
  public static final KeyOrder NATURAL =
      compact((left, right) -> ((Comparable<Object>) left).compareTo(requireNonNull(right)));

  private KeyOrder(
      Comparator<@Nullable Object> comparator,
      @Nullable KeyPrefixComparator<@Nullable Object> prefixes) {
    this.comparator = comparator;
    this.prefixes = prefixes;
    this.exact = prefixes != null && prefixes.isExact();
  }

  /** Returns the order of a comparator, without prefixes. */
  public static KeyOrder compact(Comparator<@Nullable Object> comparator) {
    return new KeyOrder(comparator, null);
  }

  public static KeyOrder prefixed(KeyPrefixComparator<@Nullable Object> prefixes) {
    return new KeyOrder(prefixes, prefixes);
  }

  public boolean hasPrefixes() {
    return prefixes != null;
  }

  /** Returns the prefix of a key, or 0 if this order has none. */
  @SuppressWarnings("NullAway") // prefixes that do not support null throw, as intended
  public long prefix(@Nullable Object key) {
    return prefixes == null ? 0 : prefixes.prefix(key);
  }

  public int compare(@Nullable Object left, @Nullable Object right) {
    return comparator.compare(left, right);
  }

  /** Returns whether a key is greater than all keys in a leaf. */
  public boolean isAbove(EntryLeaf leaf, @Nullable Object key, long prefix) {
    int end = leaf.size - 1;
    if (end < 0) {
      return true;
    }
    long[] leafPrefixes = leaf.prefixes;
    if (leafPrefixes != null && (exact || leafPrefixes[end] != prefix)) {
      return leafPrefixes[end] < prefix;
    }
    return comparator.compare(leaf.key(end), key) < 0;
  }

  /**
   * Computes the prefixes of a leaf's keys. They are computed in a single loop, so that the loads
   * of the keys are independent and can proceed in parallel.
   */
  public void addPrefixes(EntryLeaf leaf) {
    if (prefixes != null) {
      long[] all = new long[leaf.pairs.length / 2];
      for (int i = 0; i < leaf.size; i++) {
        all[i] = prefix(leaf.pairs[2 * i]);
      }
      leaf.prefixes = all;
    }
  }

  /**
   * Returns the index of the first key that is not greater than its predecessor, which may be in
   * {@code previous}. Returns the size of the leaf if there is none.
   */
  public int firstOutOfOrder(@Nullable EntryLeaf previous, EntryLeaf leaf) {
    long[] all = leaf.prefixes;
    if (previous != null && !isAbove(previous, leaf.key(0), all == null ? 0 : all[0])) {
      return 0;
    }
    int index = 1;
    while (index < leaf.size && isAbovePrevious(leaf, index)) {
      index++;
    }
    return index;
  }

  private boolean isAbovePrevious(EntryLeaf leaf, int index) {
    long[] all = leaf.prefixes;
    if (all != null && (exact || all[index - 1] != all[index])) {
      return all[index - 1] < all[index];
    }
    return comparator.compare(leaf.key(index - 1), leaf.key(index)) < 0;
  }

  /** Returns the index of the child whose range includes the key. */
  public int childFor(InnerNode node, @Nullable Object key, long prefix) {
    int found =
        search(node.prefixes, node.keys, /* stride= */ 1, /* from= */ 1, node.size, key, prefix);
    return found < 0 ? ~found - 1 : found;
  }

  /**
   * Returns the index of a key, or {@code ~i} if it is missing and would be inserted at index i.
   */
  public int find(EntryLeaf leaf, @Nullable Object key, long prefix) {
    return search(
        leaf.prefixes, leaf.pairs, /* stride= */ 2, /* from= */ 0, leaf.size, key, prefix);
  }

  private int search(
      long @Nullable [] prefixes,
      @Nullable Object[] keys,
      int stride,
      int from,
      int to,
      @Nullable Object key,
      long prefix) {
    int low = from;
    int high = to - 1;
    if (prefixes != null) {
      low = firstNotBelow(prefixes, from, to, prefix);
      if (low == to || prefixes[low] != prefix) {
        return ~low;
      }
      if (exact) {
        return low;
      }
      high = (prefix == Long.MAX_VALUE ? to : firstNotBelow(prefixes, low, to, prefix + 1)) - 1;
    }
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = comparator.compare(keys[middle * stride], key);
      if (order < 0) {
        low = middle + 1;
      } else if (order > 0) {
        high = middle - 1;
      } else {
        return middle;
      }
    }
    return ~low;
  }

  /**
   * Returns the first index, starting at {@code from}, whose prefix is greater than or equal to the
   * given one.
   *
   * <p>In a binary search, each step depends on the previous one. Among 64 prefixes that are not in
   * the cache, it waits for memory three times in a row. This method instead examines one prefix in
   * each cache line, without branches, so the processor fetches all lines in parallel. It then
   * scans the one line that contains the index.
   */
  private static int firstNotBelow(long[] prefixes, int from, int to, long prefix) {
    int base = from;
    int end = to;
    while (end - base > MAX_SCANNED_PREFIXES) {
      int middle = (base + end) >>> 1;
      if (prefixes[middle] < prefix) {
        base = middle + 1;
      } else {
        end = middle;
      }
    }
    int lines = 0;
    for (int i = base + PREFIXES_PER_LINE - 1; i < end; i += PREFIXES_PER_LINE) {
      lines += prefixes[i] < prefix ? 1 : 0;
    }
    int index = base + lines * PREFIXES_PER_LINE;
    int lineEnd = Math.min(index + PREFIXES_PER_LINE - 1, end);
    for (int i = index; i < lineEnd; i++) {
      index += prefixes[i] < prefix ? 1 : 0;
    }
    return index;
  }
}
