package io.ashlar.cache.jcache;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;

/**
 * The in-flight loads, by the keys that they may still set. A value read by a load is older than
 * every change made since that load began, and older than a value read by a later load.
 *
 * <p>Thread-safe, provided that only one thread at a time changes a given key.
 */
final class LoadRegistry<K> {
  /** The loads of each key, oldest first. The lists are immutable, and never empty. */
  private final ConcurrentMap<K, List<Load<K>>> loads = new ConcurrentHashMap<>();

  /** One load of some keys. */
  static final class Load<K> {
    private final LoadRegistry<K> registry;
    private final List<K> keys;

    private Load(LoadRegistry<K> registry, List<K> keys) {
      this.registry = registry;
      this.keys = keys;
    }

    /** Returns whether the key was neither changed nor set by a newer load. */
    boolean maySet(K key) {
      return registry.loads.getOrDefault(key, List.of()).contains(this);
    }
  }

  Load<K> begin(Collection<? extends K> keys) {
    Load<K> load = new Load<>(this, List.copyOf(keys));
    for (K key : load.keys) {
      loads.merge(
          key,
          List.of(load),
          (older, added) -> Stream.concat(older.stream(), added.stream()).toList());
    }
    return load;
  }

  void end(Load<K> load) {
    for (K key : load.keys) {
      loads.computeIfPresent(
          key,
          (same, all) ->
              all.equals(List.of(load))
                  ? null
                  : all.stream().filter(other -> !other.equals(load)).toList());
    }
  }

  /** Records that a caller changed a key. */
  void changed(K key) {
    loads.remove(key);
  }

  /** Records that a load has set a key. Older loads must not set it any more. */
  void setBy(Load<K> setter, K key) {
    loads.computeIfPresent(
        key, (same, all) -> all.subList(Math.max(0, all.indexOf(setter)), all.size()));
  }

  /** Records that all keys were changed. */
  void changedAll() {
    loads.clear();
  }
}
