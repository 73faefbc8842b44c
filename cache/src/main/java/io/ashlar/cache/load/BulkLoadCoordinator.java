package io.ashlar.cache.load;

import io.ashlar.cache.BulkLoader;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.load.LoadCoordinator.Registration;
import io.ashlar.cache.statistics.RequestCounts;
import io.ashlar.cache.store.EntryReader;
import io.ashlar.cache.store.EntryStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Loads all absent keys of a request with one call.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class BulkLoadCoordinator<K, V extends @Nullable Object> {
  private final EntryStore<K, @NonNull V> store;
  private final EntryReader<K, @NonNull V> reader;
  private final LoadRegistry<K, V> loadRegistry;
  private final LoadCoordinator<K, V> loads;
  private final RequestCounts requests;

  public BulkLoadCoordinator(
      EntryStore<K, @NonNull V> store,
      LoadRegistry<K, V> loadRegistry,
      LoadCoordinator<K, V> loads,
      RequestCounts requests) {
    this.store = store;
    this.reader = store.reader();
    this.loadRegistry = loadRegistry;
    this.loads = loads;
    this.requests = requests;
  }

  /** Returns the values of many keys, in their order. */
  public Map<K, @NonNull V> getAll(
      Collection<? extends K> keys, BulkLoader<? super K, ? extends V> loader) {
    Set<K> wanted = new LinkedHashSet<>();
    keys.forEach(key -> wanted.add(Objects.requireNonNull(key, "key")));
    return getAll(wanted, loader, requests);
  }

  private Map<K, @NonNull V> getAll(
      Set<K> wanted, BulkLoader<? super K, ? extends V> loader, RequestCounts counts) {
    long now = store.now();
    wanted.forEach(key -> loads.removeIfExpired(key, store.hash(key), now));
    Map<K, @NonNull V> found = new LinkedHashMap<>();
    List<InFlightLoad<K, V>> mine = new ArrayList<>();
    Map<InFlightLoad<K, V>, Long> others = new LinkedHashMap<>();
    try {
      wanted.forEach(key -> sortOut(key, found, mine, others, counts));
    } catch (RuntimeException | Error e) {
      // Thrown by a key's own methods. The keys claimed so far will not be loaded, so their waiters
      // must be released.
      loadRegistry.fail(mine, e);
      throw e;
    }
    if (mine.isEmpty() && others.isEmpty()) {
      return found; // in the order of the keys
    }
    if (!mine.isEmpty()) {
      found.putAll(load(mine, loader));
    }
    // Joins other loads only after its own are complete, since a thread that waits for one of them
    // may be running one of the others.
    Set<K> again = new LinkedHashSet<>();
    others.forEach((flight, known) -> {
      loads.releaseIfItHangs(flight);
      flight.join(null, 0);
      if (flight.isFreshFor(known)) {
        putIfLoaded(flight.key(), flight.outcome(), found);
      } else {
        again.add(flight.key());
      }
    });
    if (!again.isEmpty()) {
      found.putAll(getAll(again, loader, new RequestCounts()));
    }
    Map<K, @NonNull V> inOrder = new LinkedHashMap<>();
    for (K key : wanted) {
      V value = found.get(key);
      if (value != null) {
        inOrder.put(key, value);
      }
    }
    return inOrder;
  }

  /**
   * Assigns a key to one of three groups: present, to be loaded by this thread, or already being
   * loaded.
   *
   * @param others receives the flights of other threads, each with the number of invalidations at
   *     this time
   */
  private void sortOut(
      K key,
      Map<K, @NonNull V> found,
      List<InFlightLoad<K, V>> mine,
      Map<InFlightLoad<K, V>, Long> others,
      RequestCounts counts) {
    int hash = store.hash(key);
    long now = store.now();
    V value = reader.present(key, hash, now);
    if (value != null) {
      counts.hit();
      found.put(key, value);
      return;
    }
    Registration<K, V> registration = loads.registerNow(key, hash, now, counts);
    InFlightLoad<K, V> flight = registration.flight();
    if (flight == null) {
      putIfLoaded(key, registration.value(), found);
    } else if (registration.begins()) {
      mine.add(flight);
    } else {
      others.put(flight, registration.known());
    }
  }

  private void putIfLoaded(K key, @Nullable V value, Map<K, @NonNull V> found) {
    if (value != null) {
      found.put(key, value);
    }
  }

  /** Loads several keys in the calling thread, which has claimed their flights, with one call. */
  Map<K, @NonNull V> load(
      List<InFlightLoad<K, V>> together, BulkLoader<? super K, ? extends V> loader) {
    loads.loadTogether(together, loader);
    Throwable failure = together.get(0).failure();
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure != null) {
      throw new CacheLoadException(together.stream().map(InFlightLoad::key).toList(), failure);
    }
    Map<K, @NonNull V> loaded = new HashMap<>();
    together.forEach(flight -> putIfLoaded(flight.key(), flight.loaded(), loaded));
    return loaded;
  }
}
