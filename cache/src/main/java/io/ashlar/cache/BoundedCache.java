package io.ashlar.cache;

import io.ashlar.cache.adapter.UpdatableInPlace;
import io.ashlar.cache.load.Claims;
import io.ashlar.cache.load.LoadCoordinator;
import io.ashlar.cache.load.LocalAsyncCache;
import io.ashlar.cache.load.WriteCoordinator;
import io.ashlar.cache.store.EntryReader;
import io.ashlar.cache.store.EntryStore;
import io.ashlar.cache.store.RequestCounts;
import io.ashlar.cache.table.Entry;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Cache}. It serves hits itself, and passes everything else to the
 * {@link LoadCoordinator} or the {@link WriteCoordinator}. Both work on one {@link EntryStore},
 * under its lock.
 *
 * <p>The only user code that runs under the lock is the keys' {@code equals}. {@code hashCode},
 * loaders, remapping functions, weigher, listeners and ticker always run without it.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
@SuppressWarnings("NullAway") // a load yields null only if its loader does, and then V includes it
final class BoundedCache<K, V extends @Nullable Object> implements Cache<K, V>, UpdatableInPlace {
  private final String name;
  private final EntryStore<K, V> store;
  private final EntryReader<K, V> reader;
  private final Claims<K, V> claims;
  private final LoadCoordinator<K, V> loads;
  private final WriteCoordinator<K, V> writes;
  private final RequestCounts requests = new RequestCounts();

  /** The default loader, or null if the cache was built without one. */
  private final @Nullable CacheLoader<? super K, V> loader;

  BoundedCache(CacheBuilder<K, V> options, @Nullable CacheLoader<? super K, V> loader) {
    this.loader = loader;
    name = options.name;
    Executor executor = options.newExecutor();
    store = new EntryStore<>(options.storeOptions(executor));
    reader = store.reader();
    claims = new Claims<>(store);
    loads = new LoadCoordinator<>(name, store, claims, requests, options.ticker, executor);
    writes = new WriteCoordinator<>(store, claims);
  }

  @Override
  public @Nullable V get(K key) {
    return loader == null ? getIfPresent(key) : get(key, loader);
  }

  @Override
  public V get(K key, CacheLoader<? super K, V> loader) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(loader, "loader");
    int hash = reader.hash(key);
    V value = reader.useIfFresh(key, hash);
    if (value == null) {
      return loads.get(key, hash, loader);
    }
    requests.hit();
    return value;
  }

  @Override
  public @Nullable V getIfPresent(K key) {
    V value = use(key);
    if (value == null) {
      requests.miss();
    } else {
      requests.hit();
    }
    return value;
  }

  /** Returns the value of a key. Counts as a use, but not as a request. */
  @Nullable V use(K key) {
    int hash = reader.hash(Objects.requireNonNull(key, "key"));
    Entry<K, V> entry = reader.find(key, hash);
    // With a policy that needs the lock, a miss takes it too, and so never sees half an eviction.
    if (entry == null && !reader.useNeedsLock()) {
      return null;
    }
    V value = entry == null ? null : reader.use(entry, reader.now());
    return value != null ? value : writes.readUnderLock(key, hash, reader::use);
  }

  /** Returns the value of a key without counting a use or a request. */
  @Nullable V peek(K key) {
    Entry<K, V> entry = reader.find(key, reader.hash(key));
    return entry == null ? null : peek(key, entry);
  }

  /** Returns the value as {@link #peek(Object)} does, given the entry that the key just had. */
  @Nullable V peek(K key, Entry<K, V> entry) {
    V value = reader.peek(entry, reader.now());
    return value != null ? value : writes.readUnderLock(key, entry.hash(), reader::peek);
  }

  /** Fetches the next batch of entries and their keys; see {@link EntryStore#collect}. */
  long fetch(long position, List<Entry<K, V>> entries, List<@Nullable K> keys) {
    return store.collect(position, entries, keys);
  }

  @Override
  public Map<K, @NonNull V> getAll(
      Collection<? extends K> keys, BulkLoader<? super K, ? extends V> loader) {
    Objects.requireNonNull(keys, "keys");
    return loads.getAll(keys, Objects.requireNonNull(loader, "loader"));
  }

  @Override
  public CompletableFuture<V> refresh(K key) {
    Objects.requireNonNull(key, "key");
    if (loader == null) {
      throw new IllegalStateException("cache=" + name + ", refresh needs a loader: build(loader)");
    }
    return loads.refresh(key, loader);
  }

  @Override
  public AsyncCache<K, V> async() {
    return new LocalAsyncCache<>(store, loads, requests);
  }

  @Override
  public ConcurrentMap<K, @NonNull V> asMap() {
    return new CacheMap<>(this, reader, writes);
  }

  @Override
  public void put(K key, @NonNull V value) {
    writes.put(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
  }

  @Override
  public void put(K key, @NonNull V value, Duration timeToLive) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    if (timeToLive.isNegative() || timeToLive.isZero()) {
      throw new IllegalArgumentException("timeToLive=" + timeToLive + ", must be > 0");
    }
    if (!store.acceptsOwnLifetimes()) {
      throw new IllegalStateException(
          "cache="
              + name
              + " stores no time to live for each entry: give its builder a default with timeToLive((key, value) -> duration)");
    }
    writes.put(key, value, store.prepare(key, value, timeToLive));
  }

  @Override
  public Optional<Duration> expiresIn(K key) {
    return store.expiresIn(key, reader.hash(Objects.requireNonNull(key, "key")));
  }

  @Override
  public void invalidate(K key) {
    writes.put(Objects.requireNonNull(key, "key"), null);
  }

  @Override
  public void invalidateAll(Collection<? extends K> keys) {
    keys.forEach(this::invalidate);
  }

  @Override
  public void invalidateAll() {
    if (!writes.tryClear()) {
      removeKeysIf(key -> true);
    }
  }

  @Override
  public void invalidateIf(Predicate<? super K> predicate) {
    removeKeysIf(predicate);
  }

  /** Invalidates the keys that match, and returns whether one of them had a value. */
  boolean removeKeysIf(Predicate<? super K> predicate) {
    Objects.requireNonNull(predicate, "predicate");
    boolean removed = false;
    // The claims come first. A claim that has ended by now has left an entry for the iteration.
    for (Collection<K> keys : List.of(store.withLock(claims::keys), asMap().keySet())) {
      for (K key : keys) {
        removed |= predicate.test(key) && writes.put(key, null) != null;
      }
    }
    return removed;
  }

  @Override
  @SuppressWarnings("GuardedBy") // withoutExpired runs the function under the lock
  public long size() {
    return store.withoutExpired(store::size);
  }

  @Override
  @SuppressWarnings("GuardedBy") // withoutExpired runs the function under the lock
  public long weightedSize() {
    return store.withoutExpired(store::weight);
  }

  @Override
  @SuppressWarnings("GuardedBy") // withLock runs the function under the lock
  public long maximum() {
    return store.withLock(store::maximum);
  }

  @Override
  public void setMaximum(long maximum) {
    if (maximum < 0) {
      throw new IllegalArgumentException("maximum=" + maximum + ", must be >= 0");
    }
    writes.setMaximum(maximum);
  }

  @Override
  public boolean hasWeakKeys() {
    return store.hasWeakKeys();
  }

  @Override
  public long pendingRemovals() {
    return store.pendingRemovals();
  }

  @Override
  public void recordPutInPlace() {
    requests.putInPlace();
  }

  @Override
  public CacheStats stats() {
    return loads.stats();
  }

  @Override
  public String name() {
    return name;
  }

  /**
   * Returns the name, policy, size and bound. Entries are omitted because they may be numerous or
   * confidential.
   */
  @Override
  @SuppressWarnings("GuardedBy") // withLock runs the function under the lock
  public String toString() {
    return "Cache[name=" + name + ", " + store.withLock(store::describe) + "]";
  }

  /** Returns whether the calling thread holds the cache's lock; for tests. */
  boolean isLockedByThisThread() {
    return store.lock.isHeldByCurrentThread();
  }

  /** Returns the number of registered loads, refreshes and remapping functions; for tests. */
  long loadsInFlight() {
    return store.withLock(claims::keys).size();
  }

  /** Returns the number of scheduled wake-ups; for tests. */
  @SuppressWarnings("GuardedBy") // withLock runs the function under the lock
  int outstandingWakes() {
    return store.withLock(store::outstandingWakes);
  }

  /** Checks every invariant at one instant. O(n), for tests. */
  void verify() {
    store.lock.lock();
    try {
      store.verify();
      claims.verify();
    } finally {
      store.lock.unlock();
    }
  }
}
