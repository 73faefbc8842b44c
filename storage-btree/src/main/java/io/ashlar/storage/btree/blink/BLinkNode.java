package io.ashlar.storage.btree.blink;

import io.ashlar.storage.btree.counted.KeyOrder;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node in a {@link BLinkTree}. The node itself is permanent, while its contents are replaced as a
 * whole.
 *
 * <p>A thread must hold the node's monitor to replace the contents. Reading requires no monitor.
 */
public final class BLinkNode<K, V> {
  /** The level above the leaves: 0 for a leaf. */
  public final int level;

  /**
   * Written only while holding this node's monitor. Volatile, so that readers see the complete
   * contents.
   */
  public volatile Contents<K, V> contents;

  public BLinkNode(int level, Contents<K, V> contents) {
    this.level = level;
    this.contents = contents;
  }

  /**
   * The contents of a node between two changes. Immutable, except for the values of a leaf.
   *
   * <p>The contents cover the keys from {@code low}, inclusive, to the bound at which the right
   * neighbour begins, exclusive. The {@code low} of a node never changes.
   */
  public abstract static sealed class Contents<K, V> permits Leaf, Branch {
    /** The lower bound of the node's keys, or null in the first node of a level. */
    public final @Nullable K low;

    public final KeyOrder order;

    /** In ascending order: the keys of a leaf's entries, or the bounds between a branch's links. */
    public final Object[] keys;

    /** The key prefixes, or null if the order has none. */
    public final long @Nullable [] prefixes;

    public Contents(@Nullable K low, KeyOrder order, Object[] keys, long @Nullable [] prefixes) {
      this.low = low;
      this.order = order;
      this.keys = keys;
      this.prefixes = prefixes;
    }

    /**
     * Returns the index of a key, or {@code ~i} if it is missing and would be inserted at index i.
     */
    public final int find(K key) {
      return order.find(prefixes, keys, key);
    }

    /** Returns the number of keys that are less than or equal to {@code key}. */
    final int countUpTo(K key) {
      int index = find(key);
      return index < 0 ? ~index : index + 1;
    }

    /** Returns the number of keys before a cut. */
    final int countBefore(Cut<K> cut) {
      int index = find(cut.key());
      return index < 0 ? ~index : cut.isAfter() ? index + 1 : index;
    }

    /** Returns the number of entries in a leaf, or of children in a branch. */
    public abstract int size();

    /** Returns the right neighbour on the same level, or null for the last node. */
    public abstract @Nullable BLinkNode<K, V> right();

    /** Returns the bound between the items before position {@code cut} and those from there on. */
    public abstract K boundAt(int cut);

    /** Returns the part before {@code cut}, with {@code right} as its right neighbour. */
    abstract Contents<K, V> upTo(int cut, BLinkNode<K, V> right);

    /** Returns the part that begins at {@code cut}. */
    abstract Contents<K, V> from(int cut);

    /** Returns these contents followed by those of the right neighbour. */
    abstract Contents<K, V> plus(Contents<K, V> neighbour);
  }

  /** The entries of a leaf in ascending order of their keys. */
  public static final class Leaf<K, V> extends Contents<K, V> {
    private static final VarHandle VALUES = MethodHandles.arrayElementVarHandle(Object[].class);

    /** Elements are replaced in place while holding the node's monitor. */
    private final Object[] values;

    /** The bound at which {@code right} begins, or null if there is no right neighbour. */
    public final @Nullable K high;

    private final @Nullable BLinkNode<K, V> right;

    private Leaf(
        @Nullable K low,
        KeyOrder order,
        Object[] keys,
        long @Nullable [] prefixes,
        Object[] values,
        @Nullable K high,
        @Nullable BLinkNode<K, V> right) {
      super(low, order, keys, prefixes);
      this.values = values;
      this.high = high;
      this.right = right;
    }

    /** Returns the contents of the only leaf in an empty tree. */
    static <K, V> Leaf<K, V> empty(KeyOrder order) {
      return new Leaf<>(null, order, new Object[0], null, new Object[0], null, null);
    }

    @Override
    public int size() {
      return keys.length;
    }

    @Override
    public @Nullable BLinkNode<K, V> right() {
      return right;
    }

    /** Returns the right neighbour, which must exist. */
    public BLinkNode<K, V> next() {
      return Objects.requireNonNull(right);
    }

    @SuppressWarnings("unchecked")
    public K key(int index) {
      return (K) keys[index];
    }

    @SuppressWarnings("unchecked")
    public V value(int index) {
      return (V) VALUES.getVolatile(values, index);
    }

    public Map.Entry<K, V> entry(int index) {
      return new SimpleImmutableEntry<>(key(index), value(index));
    }

    /** Returns the index of an entry with exactly these objects, or -1. */
    int indexOfSame(K key, V value) {
      for (int i = 0; i < keys.length; i++) {
        if (BLinkTree.isSame(keys[i], key) && BLinkTree.isSame(value(i), value)) {
          return i;
        }
      }
      return -1;
    }

    public void setValue(int index, V value) {
      VALUES.setVolatile(values, index, value);
    }

    /** Returns a copy with one more entry. */
    Leaf<K, V> with(int index, K key, V value) {
      return new Leaf<>(
          low,
          order,
          inserted(keys, index, key),
          inserted(prefixes, index, order, key),
          inserted(values, index, value),
          high,
          right);
    }

    /** Returns a copy of this empty leaf with its first entry. */
    Leaf<K, V> withFirst(KeyOrder newOrder, K key, V value) {
      return new Leaf<>(
          low,
          newOrder,
          new Object[] {key},
          newOrder.hasPrefixes() ? new long[] {newOrder.prefix(key)} : null,
          new Object[] {value},
          high,
          right);
    }

    /**
     * Returns a copy without the entries from {@code begin}, inclusive, to {@code end}, exclusive.
     */
    Leaf<K, V> without(int begin, int end) {
      KeyOrder rest = end - begin == keys.length ? order.forAnyKey() : order;
      return new Leaf<>(
          low,
          rest,
          cutOut(keys, begin, end),
          rest.hasPrefixes() ? cutOut(prefixes, begin, end) : null,
          cutOut(values, begin, end),
          high,
          right);
    }

    @Override
    public K boundAt(int cut) {
      return key(cut);
    }

    @Override
    Leaf<K, V> upTo(int cut, BLinkNode<K, V> neighbour) {
      return new Leaf<>(
          low,
          order,
          Arrays.copyOf(keys, cut),
          part(prefixes, 0, cut),
          Arrays.copyOf(values, cut),
          key(cut),
          neighbour);
    }

    @Override
    Leaf<K, V> from(int cut) {
      return new Leaf<>(
          key(cut),
          order,
          Arrays.copyOfRange(keys, cut, keys.length),
          part(prefixes, cut, keys.length),
          Arrays.copyOfRange(values, cut, keys.length),
          high,
          right);
    }

    @Override
    Leaf<K, V> plus(Contents<K, V> neighbour) {
      Leaf<K, V> other = (Leaf<K, V>) neighbour;
      return new Leaf<>(
          low,
          keys.length == 0 ? other.order : order,
          joined(keys, other.keys),
          joined(prefixes, other.prefixes),
          joined(values, other.values),
          other.high,
          other.right);
    }
  }

  /**
   * The contents of an inner node. A search follows {@code links[i]} if {@code i} of the keys are
   * less than or equal to the target.
   *
   * <p>The last link may lead to the right neighbour instead of to a child. In that case the last
   * key is the bound at which the neighbour begins, and a search for a key beyond it follows the
   * link like any other. A node that was merged into its left neighbour contains only a link to
   * that neighbour.
   */
  public static final class Branch<K, V> extends Contents<K, V> {
    /** Always one more than there are keys. */
    public final BLinkNode<K, V>[] links;

    /** The number of links that lead to children: all of them, or all except the last. */
    public final int children;

    private Branch(
        @Nullable K low,
        KeyOrder order,
        Object[] keys,
        long @Nullable [] prefixes,
        BLinkNode<K, V>[] links,
        int children) {
      super(low, order, keys, prefixes);
      this.links = links;
      this.children = children;
    }

    /** Returns the contents of a new root above two nodes. */
    public static <K, V> Branch<K, V> above(BLinkNode<K, V> left, K bound, BLinkNode<K, V> right) {
      KeyOrder order = right.contents.order;
      long[] prefixes = order.hasPrefixes() ? new long[] {order.prefix(bound)} : null;
      return new Branch<>(null, order, new Object[] {bound}, prefixes, array(left, right), 2);
    }

    /** Returns the contents of a node that was merged into its left neighbour. */
    static <K, V> Branch<K, V> moved(Contents<K, V> contents, BLinkNode<K, V> left) {
      return new Branch<>(contents.low, contents.order, new Object[0], null, array(left), 0);
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <K, V> BLinkNode<K, V>[] array(BLinkNode... nodes) {
      return nodes;
    }

    @Override
    public int size() {
      return children;
    }

    @Override
    public @Nullable BLinkNode<K, V> right() {
      return children == links.length ? null : links[children];
    }

    /** Returns a copy with one more child, to the right of the child at {@code index}. */
    Branch<K, V> with(int index, K bound, BLinkNode<K, V> child) {
      return new Branch<>(
          low,
          order,
          inserted(keys, index, bound),
          inserted(prefixes, index, order, bound),
          inserted(links, index + 1, child),
          children + 1);
    }

    /** Returns a copy without the child to the right of the one at {@code index}. */
    public Branch<K, V> withoutNext(int index) {
      return new Branch<>(
          low,
          order,
          cutOut(keys, index, index + 1),
          cutOut(prefixes, index, index + 1),
          cutOut(links, index + 1, index + 2),
          children - 1);
    }

    @Override
    @SuppressWarnings("unchecked")
    public K boundAt(int cut) {
      return (K) keys[cut - 1];
    }

    @Override
    Branch<K, V> upTo(int cut, BLinkNode<K, V> neighbour) {
      BLinkNode<K, V>[] kept = Arrays.copyOf(links, cut + 1);
      kept[cut] = neighbour;
      return new Branch<>(low, order, Arrays.copyOf(keys, cut), part(prefixes, 0, cut), kept, cut);
    }

    @Override
    Branch<K, V> from(int cut) {
      return new Branch<>(
          boundAt(cut),
          order,
          Arrays.copyOfRange(keys, cut, keys.length),
          part(prefixes, cut, keys.length),
          Arrays.copyOfRange(links, cut, links.length),
          children - cut);
    }

    @Override
    Branch<K, V> plus(Contents<K, V> neighbour) {
      Branch<K, V> other = (Branch<K, V>) neighbour;
      return new Branch<>(
          low,
          order,
          joined(keys, other.keys),
          joined(prefixes, other.prefixes),
          joined(Arrays.copyOf(links, children), other.links),
          children + other.children);
    }
  }

  private static <T> T[] inserted(T[] array, int index, T element) {
    T[] longer = Arrays.copyOf(array, array.length + 1);
    System.arraycopy(array, index, longer, index + 1, array.length - index);
    longer[index] = element;
    return longer;
  }

  private static long @Nullable [] inserted(
      long @Nullable [] prefixes, int index, KeyOrder order, Object key) {
    if (prefixes == null) {
      return null;
    }
    long[] longer = Arrays.copyOf(prefixes, prefixes.length + 1);
    System.arraycopy(prefixes, index, longer, index + 1, prefixes.length - index);
    longer[index] = order.prefix(key);
    return longer;
  }

  private static <T> T[] cutOut(T[] array, int begin, int end) {
    T[] shorter = Arrays.copyOf(array, array.length - (end - begin));
    System.arraycopy(array, end, shorter, begin, array.length - end);
    return shorter;
  }

  private static long @Nullable [] cutOut(long @Nullable [] prefixes, int begin, int end) {
    if (prefixes == null) {
      return null;
    }
    long[] shorter = Arrays.copyOf(prefixes, prefixes.length - (end - begin));
    System.arraycopy(prefixes, end, shorter, begin, prefixes.length - end);
    return shorter;
  }

  private static long @Nullable [] part(long @Nullable [] prefixes, int begin, int end) {
    return prefixes == null ? null : Arrays.copyOfRange(prefixes, begin, end);
  }

  private static <T> T[] joined(T[] first, T[] second) {
    T[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  /**
   * Concatenates prefixes. A node that never had a key has no prefixes, even if its neighbour does.
   */
  private static long @Nullable [] joined(long @Nullable [] first, long @Nullable [] second) {
    if (first == null || second == null) {
      return first == null ? second : first;
    }
    long[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }
}
