package io.ashlar.storage.btree.map;

import io.ashlar.storage.btree.map.counted.EntryLeaf;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An entry returned by an iterator: the key and value at that time, and its position in the map.
 */
final class LiveEntry<K extends @Nullable Object, V extends @Nullable Object>
    implements Map.Entry<K, V> {
  private final BPlusTreeMap<K, V> map;
  private final EntryLeaf leaf;
  private final int index;

  /** The modification count for which {@code leaf} and {@code index} are valid. */
  private final int modifications;

  private final K key;
  private V value;

  @SuppressWarnings({"unchecked", "NullAway"}) // keys and values may be null
  LiveEntry(BPlusTreeMap<K, V> map, EntryLeaf leaf, int index) {
    this.map = map;
    this.leaf = leaf;
    this.index = index;
    this.modifications = map.tree.modifications;
    this.key = (K) leaf.key(index);
    this.value = (V) leaf.value(index);
  }

  @Override
  public K getKey() {
    return key;
  }

  @Override
  public V getValue() {
    return value;
  }

  /** Writes to the map, wherever the entry is by now. */
  @Override
  public V setValue(V newValue) {
    V old = value;
    if (modifications == map.tree.modifications) {
      leaf.setValue(index, newValue);
    } else {
      map.writeThrough(key, newValue);
    }
    value = newValue;
    return old;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Map.Entry<?, ?> entry
        && Objects.equals(key, entry.getKey())
        && Objects.equals(value, entry.getValue());
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(key) ^ Objects.hashCode(value);
  }

  @Override
  public String toString() {
    return key + "=" + value;
  }
}
