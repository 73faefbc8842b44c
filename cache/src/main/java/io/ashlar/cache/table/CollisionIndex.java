package io.ashlar.cache.table;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link HashTable} whose keys share their hash with many others.
 *
 * <p>A chain is searched entry by entry, which takes long if hundreds of keys have the same {@code
 * hashCode}. Ordinary keys can: all entries {@code Map.entry(x, y)} with equal {@code x ^ y} do,
 * and so do all sets of numbers with the same sum. Once a chain holds {@link
 * HashTable#MAX_IN_CHAIN} keys with one hash, further ones are kept here, in one {@link
 * ConcurrentHashMap} for each such hash. It distinguishes the keys in two ways: by a second hash
 * that mixes the parts of collections better than their {@code hashCode}, and by the order of
 * comparable keys, in which it searches a tree. Keys of different classes have no common order, and
 * a tree that mixed them would miss keys. So each map holds comparable keys of one class only, or
 * none, and other keys stay in the chain.
 *
 * <p>Any thread may call {@link #find}. All other methods are called with the table's lock held.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
final class CollisionIndex<K, V> {
  /** By the bits of the hash that an entry stores, so that they can be collected in that order. */
  private final ConcurrentSkipListMap<Integer, Crowd<K, V>> byHash = new ConcurrentSkipListMap<>();

  /** The position of the last hash that had too many keys in its chain, or -1. */
  private int crowded = -1;

  /** The entry whose place was taken by the last one added, or null. */
  private @Nullable Entry<K, V> replaced;

  /** The entries with one hash, and the class whose order they share. */
  private record Crowd<K, V>(Class<?> order, Map<Ranked, Entry<K, V>> entries) {}

  private static Class<?> orderOf(Object key) {
    return key instanceof Comparable ? key.getClass() : Object.class;
  }

  /** Returns whether keys like this one can be told apart faster than one by one. */
  static boolean canIndex(Object key) {
    return key instanceof Comparable
        || key instanceof Map.Entry
        || key instanceof Set
        || key instanceof List;
  }

  /** Makes {@link #add} accept entries with this hash, whose chain has too many colliding keys. */
  void markCrowded(int hash) {
    crowded = position(hash);
  }

  @Nullable Entry<K, V> find(K key, int hash) {
    Crowd<K, V> crowd = byHash.get(position(hash));
    return crowd == null || !canIndex(key) ? null : crowd.entries.get(new Ranked(key));
  }

  /**
   * Adds an entry, which may take the place of one with the same key.
   *
   * @return false if the entry belongs into its chain
   */
  boolean add(Entry<K, V> entry, K key) {
    int position = position(entry.hash());
    Crowd<K, V> crowd = byHash.get(position);
    if (!canIndex(key) || (crowd == null ? position != crowded : crowd.order != orderOf(key))) {
      return false;
    }
    if (crowd == null) {
      crowd = new Crowd<>(orderOf(key), new ConcurrentHashMap<>());
      byHash.put(position, crowd);
    }
    replaced = crowd.entries.put(new Ranked(key), entry);
    return true;
  }

  /**
   * Removes exactly this entry.
   *
   * @return whether it was present
   */
  @SuppressWarnings("ReferenceEquality") // removes exactly this entry
  boolean remove(Entry<K, V> entry, K key) {
    if (replaced == entry) {
      replaced = null;
      return true;
    }
    int position = position(entry.hash());
    Crowd<K, V> crowd = byHash.get(position);
    if (crowd == null || !canIndex(key)) {
      return false;
    }
    boolean removed =
        crowd.entries.remove(new Ranked(key), entry)
            || crowd.entries.values().remove(entry); // the key has changed since it was added
    if (crowd.entries.isEmpty()) {
      // Otherwise a cache through which many keys pass would keep a map for each hash.
      byHash.remove(position);
    }
    return removed;
  }

  /** Returns the number of hashes with entries here; for tests. */
  int hashes() {
    return byHash.size();
  }

  /** Collects the entries with hashes in a range; see {@link HashTable#collect}. */
  void collect(long from, long to, Collection<Entry<K, V>> into) {
    byHash
        .subMap((int) from, true, (int) to, false)
        .values()
        .forEach(crowd -> into.addAll(crowd.entries.values()));
  }

  void forEach(Consumer<Entry<K, V>> visitor) {
    byHash.values().forEach(crowd -> crowd.entries.values().forEach(visitor));
  }

  private static int position(int hash) {
    return hash >>> HashTable.UNUSED_BITS;
  }

  /** A key with its second hash. {@link ConcurrentHashMap} uses the order if hashes collide. */
  private static final class Ranked implements Comparable<Ranked> {
    private final Object key;
    private final int hash;

    Ranked(Object key) {
      this.key = key;
      this.hash = secondHash(key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Ranked ranked && key.equals(ranked.key);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    /** Returns 0 for keys without a common order. The map then searches on both sides. */
    @Override
    @SuppressWarnings("unchecked") // both keys have the same class
    public int compareTo(Ranked other) {
      return key instanceof Comparable && key.getClass() == other.key.getClass()
          ? ((Comparable<Object>) key).compareTo(other.key)
          : 0;
    }

    /** Returns equal hashes for equal keys, as the contracts of the collections define equality. */
    private static int secondHash(@Nullable Object key) {
      int hash = 0;
      if (key instanceof Map.Entry<?, ?> pair) {
        return mixed(31 * secondHash(pair.getKey()) + secondHash(pair.getValue()));
      }
      if (key instanceof Set<?> parts) {
        for (Object part : parts) {
          hash += secondHash(part);
        }
        return mixed(hash);
      }
      if (key instanceof List<?> parts) {
        for (Object part : parts) {
          hash = mixed(hash + secondHash(part));
        }
        return hash;
      }
      return key == null ? 0 : mixed(key instanceof Long number ? number : key.hashCode());
    }

    private static int mixed(long bits) {
      long product = (bits + 1) * 0x9E37_79B9_7F4A_7C15L;
      return (int) (product ^ product >>> 32);
    }
  }
}
