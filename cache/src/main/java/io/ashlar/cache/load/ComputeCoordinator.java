package io.ashlar.cache.load;

import io.ashlar.cache.store.EntryStore;
import java.util.function.Function;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Runs the functions of the map view that change a value. Functions and loads of one key run one
 * after another.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class ComputeCoordinator<K, V extends @Nullable Object> {
  private final EntryStore<K, @NonNull V> store;
  private final LoadRegistry<K, V> loadRegistry;
  private final LoadCoordinator<K, V> loads;

  public ComputeCoordinator(
      EntryStore<K, @NonNull V> store,
      LoadRegistry<K, V> loadRegistry,
      LoadCoordinator<K, V> loads) {
    this.store = store;
    this.loadRegistry = loadRegistry;
    this.loads = loads;
  }

  /**
   * Replaces the value of a key by the result of a function. {@link LoadRegistry.ConflictAction}
   * describes what happens if another thread changes the key meanwhile.
   *
   * @param function receives the present value, or null; a null result removes the entry
   * @param ifPresent whether to do nothing if the key is absent
   * @return the new value, or null if there is none
   */
  public @Nullable V update(
      K key, int hash, Function<? super @Nullable V, ? extends V> function, boolean ifPresent) {
    while (true) {
      long now = store.now();
      V before;
      InFlightLoad<K, V> mine = InFlightLoad.update(key);
      InFlightLoad<K, V> underWay;
      store.lock.lock();
      try {
        before = store.reader().valueUnderLock(key, hash, now);
        if (before == null && ifPresent) {
          return null;
        }
        underWay = loadRegistry.find(key, hash);
        if (underWay != null && underWay.refreshes()) {
          loadRegistry.remove(underWay);
          underWay = null;
        }
        if (underWay == null) {
          if (before != null) {
            mine.expireNoLaterThan(store.inheritedEnd(key, hash));
          }
          loadRegistry.add(mine, hash);
        }
      } finally {
        store.lock.unlock();
      }
      if (underWay != null) {
        underWay.join(null, 0);
        continue;
      }
      loads.load(mine, k -> function.apply(before));
      if (!mine.repeats()) {
        return mine.loaded();
      }
    }
  }
}
