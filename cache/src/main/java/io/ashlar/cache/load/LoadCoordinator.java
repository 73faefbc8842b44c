package io.ashlar.cache.load;

import io.ashlar.cache.AsyncLoader;
import io.ashlar.cache.BulkLoader;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.Weigher;
import io.ashlar.cache.statistics.RequestCounts;
import io.ashlar.cache.store.EntryStore;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Loads absent keys, one at a time for each key: decides which thread runs the loader and which
 * ones wait for it.
 *
 * <p>Loader, weigher and ticker run without the lock.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class LoadCoordinator<K, V extends @Nullable Object> {
  private final EntryStore<K, @NonNull V> store;
  private final LoadRegistry<K, V> loadRegistry;
  private final Weigher<? super K, ? super @NonNull V> weigher;
  private final LongSupplier ticker;
  private final RequestCounts requests;

  public LoadCoordinator(
      EntryStore<K, @NonNull V> store,
      LoadRegistry<K, V> loadRegistry,
      Weigher<? super K, ? super @NonNull V> weigher,
      LongSupplier ticker,
      RequestCounts requests) {
    this.store = store;
    this.loadRegistry = loadRegistry;
    this.weigher = weigher;
    this.ticker = ticker;
    this.requests = requests;
  }

  /** Returns the time of the cache's clock in nanoseconds, from which waiting is measured. */
  long time() {
    return ticker.getAsLong();
  }

  /**
   * Returns the value of a key that was absent, by joining its in-flight load or starting one.
   * Checks first whether the key is present by now.
   */
  public V get(
      K key,
      int hash,
      long now,
      CacheLoader<? super K, ? extends V> loader,
      @Nullable Duration longestWait) {
    long begun = longestWait == null ? 0 : ticker.getAsLong();
    Registration<K, V> registration = register(key, hash, now, requests);
    InFlightLoad<K, V> flight = registration.flight;
    while (flight != null && !registration.begins) {
      flight.join(longestWait, longestWait == null ? 0 : ticker.getAsLong() - begun);
      if (flight.isFreshFor(registration.known)) {
        return flight.outcome();
      }
      // The load began before an invalidation that this caller knows of, or its outcome concerns
      // another thread only, or it is a refresh that hangs. The request has already been counted.
      registration = register(key, hash, store.now(), new RequestCounts());
      flight = registration.flight;
    }
    return flight == null ? registration.value : load(flight, loader);
  }

  /**
   * The outcome of a request for a key that was absent.
   *
   * @param value the value, if the key is present by now
   * @param flight the flight of the key; null if the key is present
   * @param begins whether the caller has to start the load
   * @param known the number of invalidations at the time of the request
   */
  record Registration<K, V extends @Nullable Object>(
      V value, @Nullable InFlightLoad<K, V> flight, boolean begins, long known) {}

  /** Finds the flight of a key or registers a new one, unless the key is present by now. */
  Registration<K, V> register(K key, int hash, long now, RequestCounts counts) {
    removeIfExpired(key, hash, now);
    Registration<K, V> registration = registerNow(key, hash, now, counts);
    if (registration.flight != null && !registration.begins) {
      releaseIfItHangs(registration.flight);
    }
    return registration;
  }

  /** Does the same for a caller that looks for expired values and hanging refreshes itself. */
  @SuppressWarnings("NullAway") // there is no value if there is a flight
  Registration<K, V> registerNow(K key, int hash, long now, RequestCounts counts) {
    store.lock.lock();
    try {
      V value = store.reader().presentUnderLock(key, hash, now);
      if (value != null) {
        counts.hit();
        return new Registration<>(value, null, false, loadRegistry.invalidations());
      }
      store.removeUnderLock(key, hash, now); // any entry still here has expired
      InFlightLoad<K, V> flight = loadRegistry.find(key, hash);
      if (flight == null) {
        flight = loadRegistry.add(InFlightLoad.load(key), hash);
      }
      counts.miss();
      return new Registration<>(null, flight, flight.claim(), loadRegistry.invalidations());
    } finally {
      store.lock.unlock();
    }
  }

  /**
   * Removes an expired value and reports that before the calling thread registers a load of the
   * key. A listener may request the key, and would wait forever for a load that begins after it has
   * returned.
   */
  void removeIfExpired(K key, int hash, long now) {
    if (!store.reader().hasExpired(key, hash, now)) {
      return;
    }
    store.lock.lock();
    try {
      if (store.reader().valueUnderLock(key, hash, now) == null) {
        store.removeUnderLock(key, hash, now);
      }
    } finally {
      store.lock.unlock();
    }
    store.report();
  }

  /** Releases the callers of a refresh that hangs, so that one of them loads the value. */
  void releaseIfItHangs(InFlightLoad<K, V> flight) {
    if (!flight.refreshes()) {
      return;
    }
    long now = ticker.getAsLong();
    boolean hangs;
    store.lock.lock();
    try {
      hangs = flight.hangs(now) && loadRegistry.remove(flight);
    } finally {
      store.lock.unlock();
    }
    if (hangs) {
      flight.abandon();
    }
  }

  /** Loads a value in the calling thread, which has claimed the flight. */
  V load(InFlightLoad<K, V> flight, CacheLoader<? super K, ? extends V> loader) {
    complete(
        List.of(flight),
        () -> {
          long start = ticker.getAsLong();
          flight.run(loader, weigher, store);
          return start;
        });
    return flight.ownOutcome();
  }

  /** Loads several values in the calling thread, with one call. */
  void loadTogether(List<InFlightLoad<K, V>> together, BulkLoader<? super K, ? extends V> loader) {
    complete(
        together,
        () -> {
          long start = ticker.getAsLong();
          InFlightLoad.runTogether(together, loader, weigher, store);
          return start;
        });
  }

  /** Starts an asynchronous load. Throws nothing. */
  void begin(InFlightLoad<K, V> flight, AsyncLoader<? super K, ? extends V> loader) {
    // The loader may complete a whole batch, whose user code has to wait until this key is stored.
    BatchCompletion.include(() -> {
      try {
        long start = ticker.getAsLong();
        flight
            .begin(loader)
            .whenComplete((value, failure) -> arrive(flight, value, failure, start));
      } catch (Throwable e) {
        loadRegistry.fail(List.of(flight), e);
      }
    });
  }

  private void arrive(
      InFlightLoad<K, V> flight, @Nullable V value, @Nullable Throwable failure, long start) {
    try {
      flight.arrive(value, failure, weigher, store);
      loadRegistry.settle(List.of(flight), start, ticker.getAsLong());
    } catch (RuntimeException | Error e) {
      loadRegistry.fail(List.of(flight), e);
    } finally {
      flight.releaseThreads();
      BatchCompletion.afterwards(() -> {
        flight.completeLoad();
        store.report();
      });
    }
  }

  /**
   * Completes a load. Whatever goes wrong, its flights are removed and completed.
   *
   * @param outcome determines the outcome of each flight, and returns when the load began
   */
  private void complete(List<InFlightLoad<K, V>> together, LongSupplier outcome) {
    try {
      long start = outcome.getAsLong();
      loadRegistry.settle(together, start, ticker.getAsLong());
    } catch (RuntimeException | Error e) {
      // Thrown by the ticker, by the key's own methods, or for lack of memory for an entry.
      loadRegistry.fail(together, e);
    } finally {
      for (InFlightLoad<K, V> flight : together) {
        flight.releaseThreads();
      }
      for (InFlightLoad<K, V> flight : together) {
        flight.completeLoad();
      }
    }
    store.report();
  }
}
