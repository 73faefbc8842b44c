package io.ashlar.cache.load;

import io.ashlar.cache.store.EntryStore;
import io.ashlar.cache.table.Entry;
import io.ashlar.cache.table.HashTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the in-flight loads, at most one for each key, and decides whether their results are
 * stored. Functions of the map view count as loads here.
 *
 * <p>Flights are registered in a table of their own, under the same lock as the entries. So no key
 * is present and in flight at the same time, unless its value is being refreshed or changed by a
 * function. A flight that is no longer in the table has been superseded: a change of its key
 * removed it, and its result will not be stored.
 *
 * <p>{@link #claim}, {@link #settle} and {@link #fail} take the lock. All other methods are called
 * with the lock held.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class LoadRegistry<K, V extends @Nullable Object> {
  /** What happens to a function of the map view whose key another thread changes while it runs. */
  public enum ConflictAction {
    /** Its result is returned but not stored, as if the change came right after the function. */
    ENDS,

    /**
     * It runs again with the new value. The change has returned or compared the value that the
     * function was given, so it cannot have come after the function.
     */
    REPEATS
  }

  private final EntryStore<K, @NonNull V> store;

  // All fields below are guarded by the store's lock.
  private final HashTable<K, InFlightLoad<K, V>> table;

  /** The number of invalidations by tag so far. */
  private long invalidations;

  /** One filter for each restore in progress; null until the first one. */
  private @Nullable List<ChangeFilter> restores;

  private long successes;
  private long failures;
  private long totalNanos;

  public LoadRegistry(EntryStore<K, @NonNull V> store) {
    this.store = store;
    table = new HashTable<>(store.lock, 1);
  }

  /** Returns the flight of a key, or null if there is none. */
  public @Nullable InFlightLoad<K, V> find(K key, int hash) {
    Entry<K, InFlightLoad<K, V>> entry = table.findUnderLock(key, hash);
    InFlightLoad<K, V> flight = entry == null ? null : flight(entry);
    if (flight != null && flight.hasCompleted()) {
      remove(flight); // its thread ran out of stack before it could do this
      return null;
    }
    return flight;
  }

  private static <K, V extends @Nullable Object> InFlightLoad<K, V> flight(
      Entry<K, InFlightLoad<K, V>> entry) {
    return Objects.requireNonNull(entry.value());
  }

  /** Registers the flight of a key that has none. */
  InFlightLoad<K, V> add(InFlightLoad<K, V> flight, int hash) {
    Entry<K, InFlightLoad<K, V>> place = new Entry<>(store.held(flight.key(), hash), hash, flight);
    flight.register(place);
    table.add(place);
    return flight;
  }

  /** Discards the result of a flight. Returns false if it was superseded earlier. */
  boolean remove(InFlightLoad<K, V> flight) {
    return table.remove(flight.place());
  }

  /** Discards the result of the flight of this key, if there is one. */
  public void supersede(K key, int hash, ConflictAction function) {
    recordChange(hash & Entry.HASH_BITS);
    InFlightLoad<K, V> flight = find(key, hash);
    if (flight != null) {
      remove(flight);
      if (function == ConflictAction.REPEATS) {
        flight.repeat();
      }
    }
  }

  /** Discards the results of all loads. Functions of the map view continue. */
  public void overtakeLoads() {
    supersedeRestores();
    List<InFlightLoad<K, V>> loads = new ArrayList<>();
    forEach(flight -> {
      if (!flight.updates()) {
        loads.add(flight);
      }
    });
    loads.forEach(this::remove);
  }

  /** Discards the results of all flights. */
  public void overtakeAll() {
    supersedeRestores();
    table.clear(flight -> {});
  }

  /** Marks the results that carry this tag as outdated. */
  public void markStale(Object tag) {
    invalidations++;
    recordChange(tag.hashCode());
    forEach(flight -> flight.invalidate(tag, invalidations));
  }

  /** Begins to record changes for a restore. */
  public void beginRestore(ChangeFilter changes) {
    if (restores == null) {
      restores = new ArrayList<>();
    }
    restores.add(changes);
  }

  /** Stops recording changes for a restore. */
  public void endRestore(ChangeFilter changes) {
    Objects.requireNonNull(restores).remove(changes);
  }

  /** Discards the remaining entries of all restores in progress. */
  public void supersedeRestores() {
    if (restores != null) {
      restores.forEach(ChangeFilter::addAll);
    }
  }

  private void recordChange(int hash) {
    if (restores != null) {
      for (int i = 0; i < restores.size(); i++) {
        restores.get(i).add(hash);
      }
    }
  }

  /** Returns the number of invalidations by tag so far. */
  long invalidations() {
    return invalidations;
  }

  /** Returns the keys that are in flight. */
  public List<K> keys() {
    List<K> keys = new ArrayList<>();
    forEach(flight -> keys.add(flight.key()));
    return keys;
  }

  private void forEach(Consumer<InFlightLoad<K, V>> visitor) {
    table.forEach(entry -> visitor.accept(flight(entry)));
  }

  /** Makes the calling thread the one that runs a flight, unless another thread was faster. */
  boolean claim(InFlightLoad<K, V> flight) {
    store.lock.lock();
    try {
      return flight.claim();
    } finally {
      store.lock.unlock();
    }
  }

  /** Counts one completed load and stores the values of keys that were not changed meanwhile. */
  void settle(List<InFlightLoad<K, V>> together, long start, long end) {
    store.lock.lock();
    try {
      together.forEach(flight -> keep(flight, store.at(end)));
      // Counted last, because a result that cannot be stored counts as a failure.
      InFlightLoad<K, V> first = together.get(0);
      if (!first.updates()) {
        totalNanos += end - start;
        failures += first.failed() ? 1 : 0;
        successes += first.failed() ? 0 : 1;
      }
    } finally {
      store.lock.unlock();
    }
  }

  private void keep(InFlightLoad<K, V> flight, long now) {
    boolean superseded = !remove(flight);
    boolean outdated = flight.isOutdated();
    if (superseded
        || flight.failed()
        || flight.keyHasChanged()
        || (outdated && !flight.updates())) {
      return;
    }
    K key = flight.key();
    int hash = flight.place().hash();
    recordChange(hash);
    V value = flight.loaded();
    if (value != null && !outdated) {
      store.store(key, hash, value, flight.weight(), flight.tags(), now, flight.lifetime(now));
    } else if (flight.refreshes() || flight.updates()) {
      store.removeUnderLock(key, hash, now); // there is no value any more
    }
  }

  /**
   * Ends flights that could not be started or settled. Counts one failed load, whose duration may
   * be unknown and counts as 0.
   */
  void fail(List<InFlightLoad<K, V>> together, Throwable failure) {
    together.forEach(flight -> flight.fail(failure));
    store.lock.lock();
    try {
      together.forEach(this::remove);
      failures += together.isEmpty() ? 0 : 1;
    } finally {
      store.lock.unlock();
    }
    together.forEach(InFlightLoad::completeLoad);
  }

  /** Returns the number of successful loads. */
  public long successes() {
    return successes;
  }

  /** Returns the number of failed loads. */
  public long failures() {
    return failures;
  }

  /** Returns the total time of all loads. */
  public long totalNanos() {
    return totalNanos;
  }

  /** Returns the number of flights; for tests. */
  public long size() {
    return table.size();
  }

  /** Checks that no key is both present and in flight, except as described above; for tests. */
  public void verify() {
    table.verify();
    forEach(flight -> {
      K key = flight.key();
      if (!flight.refreshes() && !flight.updates() && store.contains(key, flight.place().hash())) {
        throw new IllegalStateException("key=" + key + ", in the table and in flight");
      }
    });
  }
}
