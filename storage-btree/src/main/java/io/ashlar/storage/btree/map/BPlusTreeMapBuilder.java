package io.ashlar.storage.btree.map;

import io.ashlar.storage.btree.map.counted.NodeLimits;
import io.ashlar.storage.btree.map.counted.UnsignedBytes;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link BPlusTreeMap} with custom properties. The defaults suit maps of any size. Change
 * them to save memory, to tune the map for an unusual workload, or to study a tree with small
 * nodes.
 */
public final class BPlusTreeMapBuilder {
  private static final int MAX_NODE_SIZE = 4_096;

  private int order = 128;
  private int leafCapacity = 64;
  private boolean splitsAtRightEdge = true;
  private boolean sharesBeforeSplitting;
  private boolean compact;

  BPlusTreeMapBuilder() {}

  /**
   * Returns a comparator for {@link #build(Comparator)} that orders byte arrays lexicographically
   * as unsigned bytes. If one array is a prefix of another, the shorter one comes first.
   *
   * @return the comparator. Arrays must not be modified while they are keys
   */
  public static KeyPrefixComparator<byte[]> unsignedBytes() {
    return UnsignedBytes.ORDER;
  }

  /**
   * Sets the order of the tree.
   *
   * @param children the maximum number of children of an inner node, from 3 to 4,096. Default: 128
   * @return this builder
   */
  public BPlusTreeMapBuilder order(int children) {
    order = checked("order", children, 3);
    return this;
  }

  /**
   * Sets the capacity of a leaf.
   *
   * @param entries the maximum number of entries in a leaf, from 2 to 4,096. Default: 64
   * @return this builder
   */
  public BPlusTreeMapBuilder leafCapacity(int entries) {
    leafCapacity = checked("leafCapacity", entries, 2);
    return this;
  }

  private static int checked(String name, int value, int min) {
    if (value < min || value > MAX_NODE_SIZE) {
      throw new IllegalArgumentException(
          name + "=" + value + ", must be " + min + " to " + MAX_NODE_SIZE);
    }
    return value;
  }

  /**
   * Splits full leaves in the middle even if keys arrive in ascending order, as in textbooks. Such
   * a load then leaves half-full leaves behind, but no node is ever less than half full.
   *
   * @return this builder
   */
  public BPlusTreeMapBuilder splitInTheMiddle() {
    splitsAtRightEdge = false;
    return this;
  }

  /**
   * Makes a full node first pass items to a neighbor, and splits two full neighbors into three
   * nodes (a B*-tree). With keys in random order, nodes are then about 81% full instead of 69%, but
   * insertions are somewhat slower.
   *
   * @return this builder
   */
  public BPlusTreeMapBuilder shareBeforeSplitting() {
    sharesBeforeSplitting = true;
    return this;
  }

  /**
   * Stores no key prefixes. This saves 8 bytes per entry, but searches must then access the keys
   * themselves. See {@link KeyPrefixComparator}.
   *
   * @return this builder
   */
  public BPlusTreeMapBuilder compact() {
    compact = true;
    return this;
  }

  /**
   * Creates an empty map with natural ordering.
   *
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return a new map
   */
  public <K extends @Nullable Object, V extends @Nullable Object> BPlusTreeMap<K, V> build() {
    return new BPlusTreeMap<>(this, null);
  }

  /**
   * Creates an empty map ordered by a comparator. If it is a {@link KeyPrefixComparator}, the map
   * uses its prefixes.
   *
   * @param comparator determines the order of keys, and which keys are equal
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return a new map
   */
  public <K extends @Nullable Object, V extends @Nullable Object> BPlusTreeMap<K, V> build(
      Comparator<? super K> comparator) {
    return new BPlusTreeMap<>(this, comparator);
  }

  NodeLimits limits() {
    return new NodeLimits(order, leafCapacity, splitsAtRightEdge, sharesBeforeSplitting);
  }

  boolean isCompact() {
    return compact;
  }
}
