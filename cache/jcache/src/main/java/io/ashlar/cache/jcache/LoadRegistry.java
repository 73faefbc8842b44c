package io.ashlar.cache.jcache;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The in-flight loads, each with the keys it may still set. A value read by a load is older than
 * every change made since that load began, and older than a value read by a later load.
 *
 * <p>Thread-safe, provided that only one thread at a time changes a given key.
 */
final class LoadRegistry<K> {
  /** The loads in flight, oldest first. */
  private final List<Load<K>> loads = new CopyOnWriteArrayList<>();

  /** One load of some keys. */
  static final class Load<K> {
    private final Set<K> settable = ConcurrentHashMap.newKeySet();

    /** Returns whether the key was neither changed nor set by a newer load. */
    boolean maySet(K key) {
      return settable.contains(key);
    }
  }

  Load<K> begin(Collection<? extends K> keys) {
    Load<K> load = new Load<>();
    load.settable.addAll(keys);
    loads.add(load);
    return load;
  }

  void end(Load<K> load) {
    loads.remove(load);
  }

  /** Records that a caller changed a key. */
  void changed(K key) {
    loads.forEach(load -> load.settable.remove(key));
  }

  /** Records that a load has set a key. Older loads must not set it any more. */
  void setBy(Load<K> setter, K key) {
    for (Load<K> load : loads) {
      if (load.equals(setter)) {
        return;
      }
      load.settable.remove(key);
    }
  }

  /** Records that all keys were changed. */
  void changedAll() {
    loads.forEach(load -> load.settable.clear());
  }
}
