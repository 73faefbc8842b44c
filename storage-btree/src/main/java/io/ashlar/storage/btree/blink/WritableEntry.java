package io.ashlar.storage.btree.blink;

import io.ashlar.storage.btree.blink.BLinkTree.Condition;
import java.util.AbstractMap.SimpleEntry;
import java.util.Objects;

/**
 * An entry as an iterator found it. Setting its value also updates the map if the key still exists.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class WritableEntry<K, V> extends SimpleEntry<K, V> {
  private static final long serialVersionUID = 1L;

  private final transient BLinkTree<K, V> tree;

  public WritableEntry(BLinkTree<K, V> tree, K key, V value) {
    super(key, value);
    this.tree = tree;
  }

  @Override
  public V setValue(V value) {
    tree.set(getKey(), Objects.requireNonNull(value, "value"), Condition.IF_PRESENT, null);
    return super.setValue(value);
  }
}
