package io.ashlar.cache.redis;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.MinimalCache;
import io.ashlar.cache.concurrent.Blocking;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A two-level cache: a near cache of local copies, in front of a remote store that several
 * processes share.
 *
 * <pre>{@code
 * TieredCache<Long, User> users =
 *     TieredCache.of(
 *         Cache.builder().maximumSize(10_000),
 *         RedisStore.builder("redis://localhost").prefix("users:").connect(),
 *         codec);
 * User user = users.get(42L); // reads Redis once, then memory until the user changes
 * }</pre>
 *
 * <p><b>Consistency.</b> A copy is dropped when any process changes its value, because the remote
 * level sends a notification. Until that arrives, after about as long as a request takes, the old
 * value may be returned. It is never returned indefinitely, whatever the order of events ({@code
 * NearCache} explains why). A thread that has {@linkplain #put put} a value never gets an older
 * one. While the connection is lost, there are no notifications. Copies are then served for {@link
 * TieredCacheBuilder#staleWhenLost}, by default not at all, and all of them are dropped when the
 * connection is restored.
 *
 * <p><b>Expiration.</b> A copy expires no later than the remote value.
 *
 * <p><b>Threads.</b> All methods are thread-safe, but they must not be called in the threads in
 * which the remote store completes its stages, because that would deadlock. The codec is also
 * called there, so it must be fast. Concurrent requests for one key share one remote request.
 *
 * <p><b>Cost.</b> A local hit costs as much as {@link Cache#getIfPresent} with a time to live, and
 * allocates nothing. Everything else costs a round trip, except for {@link #invalidateAll}, which
 * scans the database.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class TieredCache<K, V> implements MinimalCache<K, V>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TieredCache.class);
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The number of requests that bulk operations pipeline in one batch. */
  private static final int MAX_IN_FLIGHT = 256;

  private static final Duration MAX_TIME_TO_LIVE = Duration.ofNanos(DurationOptions.MAX_NANOS);

  private final Cache<K, NearCacheEntry<V>> local;
  private final NearCache<K, V> copies;

  /** The time from which the next warning may be logged. */
  private final AtomicLong nextWarningNanos;

  private final SharedLoads<K, V> loads;

  private final RemoteStore remote;
  private final CacheCodec<K, V> codec;
  private final TierCounts counts = new TierCounts();
  private final TieredCacheBuilder<K, V> options;

  /** Null if values come from the remote level only. */
  private final @Nullable CacheLoader<? super K, ? extends @Nullable V> loader;

  private volatile boolean closed;
  private final CompletableFuture<Boolean> closing = new CompletableFuture<>();

  TieredCache(
      TieredCacheBuilder<K, V> options,
      @Nullable CacheLoader<? super K, ? extends @Nullable V> loader) {
    this.options = options;
    this.loader = loader;
    this.remote = options.remote;
    this.codec = options.codec;
    if (options.local.hasVariableTimeToLive()) {
      throw new IllegalStateException(
          "the builder of the local level has timeToLive or jitter, but a copy must expire with its remote value: use localTimeToLive and jitter of the TieredCache builder, and a new local builder for each cache");
    }
    if (options.maxLocalBytes >= 0) {
      options
          .local
          .maximumWeight(options.maxLocalBytes)
          .weigher((K key, NearCacheEntry<V> copy) -> copy.weight());
    }
    this.local = options.local.timeToLive((K key, NearCacheEntry<V> copy) -> copy.ttl()).build();
    if (local.hasWeakKeys()) {
      throw new IllegalStateException(
          "cache="
              + local.name()
              + ", weakKeys is not supported: invalidations cannot find keys by identity");
    }
    this.copies = new NearCache<>(local, options.staleNanos, options.ticker);
    this.loads = new SharedLoads<>(local.name());
    nextWarningNanos = new AtomicLong(options.ticker.getAsLong());
    remote.listen(new InvalidationListener());
  }

  /**
   * {@return a two-level cache with the default options}
   *
   * @param local the builder of the local level, with its bound, name, policy and ticker. The time
   *     to live comes from the remote level. Its weigher and listeners would see placeholders
   *     instead of values, so use {@link TieredCacheBuilder#maxLocalBytes} to bound it by size. Do
   *     not build another cache with this builder
   * @param remote the level that several processes share; closed together with the cache
   * @param codec converts keys and values to bytes and back
   * @param <K> type of the keys
   * @param <V> type of the values
   * @throws IllegalStateException if the local level has no bound, has expiration rules of its own
   *     or has weak keys, or if the store has no prefix or already serves a cache
   */
  public static <K, V> TieredCache<K, V> of(
      CacheBuilder<Object, @Nullable Object> local, RedisStore remote, CacheCodec<K, V> codec) {
    return builder(local, remote, codec).build();
  }

  /**
   * {@return a builder for a cache with custom options}
   *
   * @param local the builder of the local level, as in {@link #of}
   * @param remote the level that several processes share; closed together with the cache
   * @param codec converts keys and values to bytes and back
   * @param <K> type of the keys
   * @param <V> type of the values
   */
  public static <K, V> TieredCacheBuilder<K, V> builder(
      CacheBuilder<Object, @Nullable Object> local, RedisStore remote, CacheCodec<K, V> codec) {
    return new TieredCacheBuilder<>(local, remote, codec);
  }

  /**
   * Returns the value for a key, from the local level or else from the remote one. If neither has
   * it and the cache was built with a loader, it is loaded as {@link #get(Object, CacheLoader)}
   * does.
   *
   * @param key the key
   * @return the value, or null if there is none
   * @throws RemoteStoreException if there is no local copy and the remote level fails, or if the
   *     thread is interrupted while it waits (its interrupt flag is set); only without a loader
   * @throws CacheLoadException if the loader threw a checked exception
   */
  @Override
  public @Nullable V get(K key) {
    V copy = copies.find(Objects.requireNonNull(key, "key"));
    if (copy != null) {
      return copy;
    }
    return loader == null ? await(readRemote(key)) : get(key, loader);
  }

  /**
   * Returns the value for a key from the local level, else from the remote level, else from {@code
   * loader}. A loaded value is stored in the remote level, unless the key was changed since the
   * loader was called. If the remote level fails, the loader is called and its result is not
   * stored. A remote value that the codec cannot decode, perhaps one from an older version of the
   * program, is replaced with the loaded one.
   *
   * <p>One thread of this process loads a key at a time and shares its result or failure. Loading
   * otherwise works as in {@link Cache#get(Object, CacheLoader)}.
   *
   * @param key the key
   * @param loader loads the value if neither level has it
   * @return the value, or null if the loader returned null
   * @throws CacheLoadException if the loader threw a checked exception
   */
  @SuppressWarnings("NullAway") // a loader may return null, which is not stored here
  public @Nullable V get(K key, CacheLoader<? super K, ? extends @Nullable V> loader) {
    Objects.requireNonNull(loader, "loader");
    V copy = copies.find(Objects.requireNonNull(key, "key"));
    if (copy != null) {
      return copy;
    }
    requireOpen();
    return loads.get(key, missing -> load(missing, loader));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the caller need not wait for the last write
  private @Nullable V load(K key, CacheLoader<? super K, ? extends @Nullable V> loader)
      throws Exception {
    byte[] lease = Lease.next(options.random);
    boolean hasLease;
    try {
      V remoteValue = readOrClear(key);
      if (remoteValue != null) {
        return remoteValue;
      }
      hasLease = loads.acquire(key, () -> await(replace(key, null, lease, options.leaseTime)));
      if (!hasLease) {
        // Another client wrote the key first, which ended its tracking. Reading it again resumes
        // the tracking.
        remoteValue = readOrClear(key);
        if (remoteValue != null) {
          return remoteValue;
        }
      }
    } catch (RemoteStoreException e) {
      return loader.load(key); // the failure has been counted
    }
    if (hasLease) {
      trackDuringLoad(key, lease);
    }
    V loaded = null;
    try {
      loaded = loader.load(key);
      return loaded;
    } finally {
      if (hasLease) {
        byte[] value = loaded == null ? null : codec.encodeValue(loaded);
        replace(key, lease, value, options.remoteTimeToLive);
      }
    }
  }

  /**
   * Reads the remote value. Removes one that the codec cannot decode, which would otherwise prevent
   * the loaded value from being stored.
   */
  private @Nullable V readOrClear(K key) {
    try {
      return await(readRemote(key));
    } catch (RemoteStoreException e) {
      if (e.getCause() instanceof UnreadableValueException unreadable) {
        await(replace(key, unreadable.bytes, null, options.leaseTime));
        return null;
      }
      throw e;
    }
  }

  /**
   * Reads this process's own lease back, so that the remote level tracks the key during the load. A
   * caller that comes after a change must not share a load that began before it.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // a lost connection ends all loads
  private void trackDuringLoad(K key, byte[] lease) {
    remote
        .get(codec.encodeKey(key))
        .thenAccept(response -> {
          if (response == null || !Arrays.equals(response.bytes(), lease)) {
            forget(key); // the key changed before this read resumed its tracking
          }
        });
  }

  /**
   * Returns the values for many keys, requested from the remote level in pipelined batches. If the
   * cache was built with a loader, it loads the values that neither level has, one after another.
   * Can also warm up the cache with known keys.
   *
   * @param keys the keys
   * @return a new map with the value of each key that has one, in the order of {@code keys}
   * @throws RemoteStoreException if the remote level fails for one of the keys and there is no
   *     loader, or if the thread is interrupted while it waits (its interrupt flag is set)
   * @throws CacheLoadException if the loader threw a checked exception for one of the keys
   */
  @Override
  public Map<K, V> getAll(Collection<? extends K> keys) {
    List<? extends K> all = List.copyOf(keys);
    Map<K, V> found = new LinkedHashMap<>();
    for (int from = 0; from < all.size(); from += MAX_IN_FLIGHT) {
      found.putAll(getBatch(all.subList(from, Math.min(all.size(), from + MAX_IN_FLIGHT))));
    }
    return found;
  }

  private Map<K, V> getBatch(List<? extends K> keys) {
    Map<K, CompletableFuture<@Nullable V>> responses = new LinkedHashMap<>();
    for (K key : keys) {
      responses.computeIfAbsent(Objects.requireNonNull(key, "key"), this::findOrAsk);
    }
    Map<K, V> found = new LinkedHashMap<>();
    responses.forEach((key, response) -> {
      V value = await(loader == null ? response : response.exceptionally(failure -> null));
      if (value == null && loader != null) {
        value = get(key, loader);
      }
      if (value != null) {
        found.put(key, value);
      }
    });
    return found;
  }

  /** Returns the value from the local or the remote level without blocking. */
  CompletableFuture<@Nullable V> findOrAsk(K key) {
    V copy = copies.find(key);
    return copy != null ? CompletableFuture.completedFuture(copy) : readRemote(key);
  }

  private CompletableFuture<@Nullable V> readRemote(K key) {
    requireOpen();
    CompletableFuture<@Nullable V> token = new CompletableFuture<>();
    CompletableFuture<@Nullable V> inFlight = copies.begin(key, token);
    if (inFlight != null) {
      return inFlight;
    }
    long startNanos = options.ticker.getAsLong();
    CompletionStage<@Nullable RemoteValue> remoteRead;
    try {
      remoteRead = remote.get(codec.encodeKey(key));
    } catch (Throwable e) { // Even an undeclared checked exception must complete the token.
      remoteRead = CompletableFuture.failedFuture(e);
    }
    remoteRead
        .thenApply(
            response -> response == null ? null : decodeAndKeep(key, token, response, startNanos))
        .whenComplete((value, failure) -> {
          copies.end(key, token);
          if (failure != null) {
            remoteFailed(failure);
            token.completeExceptionally(failure);
          } else {
            (value == null ? counts.remoteMisses : counts.remoteHits).increment();
            token.complete(value);
          }
        });
    return token;
  }

  private @Nullable V decodeAndKeep(
      K key, CompletableFuture<@Nullable V> token, RemoteValue response, long startNanos) {
    if (Lease.isLease(response.bytes())) {
      return null; // another process is about to store the value
    }
    V value;
    try {
      value = codec.decodeValue(response.bytes());
    } catch (Throwable e) { // an Error if a class is missing
      throw new UnreadableValueException(response.bytes(), e);
    }
    long ttl = localTimeToLive(response.remainingTtl(), options.ticker.getAsLong() - startNanos);
    if (ttl > 0 && checkKeyRoundTrip(key)) {
      copies.keep(key, token, value, ttl, response.bytes().length);
    }
    return value;
  }

  /**
   * Returns whether encoding and decoding yields an equal key, and warns if it does not. Such a key
   * must not be cached locally, because an invalidation finds the local copy by its decoded key.
   */
  private boolean checkKeyRoundTrip(K key) {
    Throwable failure = null;
    try {
      if (key.equals(codec.decodeKey(codec.encodeKey(key)))) {
        return true;
      }
    } catch (Throwable e) {
      failure = e;
    }
    warn(
        "the codec does not decode a key to an equal one, so its value is not cached locally",
        failure);
    return false;
  }

  private void remoteFailed(Throwable failure) {
    counts.remoteFailures.increment();
    warn("a request to the remote level has failed", failure);
  }

  private void warn(String problem, @Nullable Throwable cause) {
    long now = options.ticker.getAsLong();
    long next = nextWarningNanos.get();
    if (!closed
        && now - next >= 0
        && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
      LOG.warn("cache={}, {}", name(), problem, cause);
    }
  }

  /**
   * Returns how long a value is kept locally: no longer than it lives remotely. The remote time to
   * live may have been read at the start of the request, so the elapsed time is subtracted.
   */
  private long localTimeToLive(Duration remoteTimeToLive, long elapsedNanos) {
    boolean expires = remoteTimeToLive.compareTo(MAX_TIME_TO_LIVE) < 0;
    long ttl =
        expires
            ? Math.min(options.localNanos, remoteTimeToLive.toNanos() - elapsedNanos)
            : options.localNanos;
    return options.jitter == 0 || ttl <= 0
        ? ttl
        : Math.max(1, (long) (ttl * (1 - options.jitter * options.random.nextDouble())));
  }

  /**
   * Sets the value for a key remotely, for all processes. The next {@code get} reads it back, and
   * changes are tracked from then on.
   *
   * @param key the key
   * @param value the value
   * @throws RemoteStoreException if the remote level fails; the change may still have taken effect
   */
  @Override
  public void put(K key, V value) {
    await(write(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value")));
  }

  /**
   * Removes the value for a key from both levels, for all processes. Call this after the source has
   * changed, not before.
   *
   * @param key the key
   * @throws RemoteStoreException if the remote level fails; the value may still have been removed
   */
  @Override
  public void invalidate(K key) {
    await(remove(Objects.requireNonNull(key, "key")));
  }

  /**
   * Removes all values from both levels: every key of the remote store, which for Redis means every
   * key with its {@linkplain RedisStoreBuilder#prefix prefix}. Values that are put meanwhile may
   * stay.
   *
   * <p>This scans the whole Redis database, so it takes longer with each key of other caches and
   * applications. If you call it often, give the cache a database of its own, still with a prefix.
   * A cluster has only one database.
   *
   * @throws RemoteStoreException if the remote level fails, or if a slot of a cluster stays in
   *     migration; some values may have been removed
   * @throws IllegalStateException if the store has no prefix that ends with a delimiter
   */
  public void invalidateAll() {
    requireOpen();
    if (!remote.ownsAllKeys()) {
      throw new IllegalStateException(
          "invalidateAll of cache "
              + name()
              + " could delete the keys of other applications; give its store a prefix that ends with a delimiter, such as \"users:\"");
    }
    try {
      List<byte[]> keys = await(remote.keys().toCompletableFuture());
      for (int from = 0; from < keys.size(); from += MAX_IN_FLIGHT) {
        List<byte[]> batch = keys.subList(from, Math.min(keys.size(), from + MAX_IN_FLIGHT));
        await(remote.removeAll(batch).toCompletableFuture());
      }
    } finally {
      forgetAll();
    }
  }

  /**
   * Returns the value for a key without waiting for the remote level, and never calls a loader. The
   * futures of all asynchronous methods can complete in a network thread, which must not block.
   *
   * @param key the key
   * @return the value or null, or a {@link RemoteStoreException} if the remote level fails
   */
  public CompletableFuture<@Nullable V> getAsync(K key) {
    V copy = copies.find(Objects.requireNonNull(key, "key"));
    return copy == null
        ? withTypedFailure(readRemote(key))
        : CompletableFuture.completedFuture(copy);
  }

  /**
   * Starts a {@link #put}. Later calls of this process follow it.
   *
   * @param key the key
   * @param value the value
   * @return a future that fails with a {@link RemoteStoreException} if the remote level does
   */
  public CompletableFuture<Void> putAsync(K key, V value) {
    CompletableFuture<Void> written =
        write(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
    forget(key);
    return withTypedFailure(written);
  }

  /**
   * Starts an {@link #invalidate}. Later calls of this process follow it.
   *
   * @param key the key
   * @return a future that fails with a {@link RemoteStoreException} if the remote level does
   */
  public CompletableFuture<Void> invalidateAsync(K key) {
    CompletableFuture<Void> removed = remove(Objects.requireNonNull(key, "key"));
    forget(key);
    return withTypedFailure(removed);
  }

  private static <T extends @Nullable Object> CompletableFuture<T> withTypedFailure(
      CompletableFuture<T> request) {
    return request.exceptionallyCompose(failure -> {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      return CompletableFuture.failedFuture(
          new RemoteStoreException(Objects.requireNonNullElse(cause, failure)));
    });
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the cache is closed: " + name());
    }
  }

  CompletableFuture<Void> write(K key, V value) {
    requireOpen();
    return dropCopyAfter(
        key,
        remote.put(codec.encodeKey(key), codec.encodeValue(value), options.remoteTimeToLive),
        this::forget);
  }

  CompletableFuture<Void> remove(K key) {
    requireOpen();
    return dropCopyAfter(key, remote.remove(codec.encodeKey(key)), this::forget);
  }

  /**
   * Stores or replaces a lease. Does not invalidate the load that the lease belongs to, so that
   * callers can continue to share it.
   */
  private CompletableFuture<Boolean> replace(
      K key, byte @Nullable [] expected, byte @Nullable [] value, Duration ttl) {
    return dropCopyAfter(
        key, remote.replace(codec.encodeKey(key), expected, value, ttl), copies::invalidate);
  }

  /**
   * Drops the copy after a change made by this process, before any caller learns that the change is
   * complete. This also applies if the change failed, since it may have taken effect. It applies
   * even though the new value is known: the remote level may have stopped tracking the key and
   * would not report the next change.
   */
  private <T> CompletableFuture<T> dropCopyAfter(
      K key, CompletionStage<T> change, Consumer<? super K> drop) {
    return change
        .whenComplete((result, failure) -> {
          drop.accept(key);
          if (failure != null) {
            remoteFailed(failure);
          }
        })
        .toCompletableFuture();
  }

  private void forget(K key) {
    copies.invalidate(key);
    loads.invalidate(key);
  }

  private void forgetAll() {
    counts.flushes.increment();
    copies.invalidateAll();
    loads.invalidateAll();
  }

  private static <T extends @Nullable Object> T await(CompletableFuture<T> stage) {
    try {
      return Blocking.get(stage);
    } catch (ExecutionException e) {
      throw new RemoteStoreException(Objects.requireNonNullElse(e.getCause(), e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RemoteStoreException(e);
    }
  }

  /**
   * Returns how long changes may have gone unnoticed because the connection to the remote level is
   * lost.
   *
   * @return the duration, or zero while changes are noticed
   */
  public Duration staleness() {
    return Duration.ofNanos(copies.lostNanos());
  }

  /**
   * Returns the number of local copies.
   *
   * @return the exact number at this instant
   */
  public long localSize() {
    return local.size();
  }

  /** {@return the statistics since the cache was built} */
  public TierStats stats() {
    return counts.snapshot(local.stats().hits());
  }

  /** {@return the name given to the local level's builder} */
  @Override
  public String name() {
    return local.name();
  }

  /** Closes the remote store and drops all copies. Later requests fail. Idempotent. */
  @Override
  public void close() {
    closed = true;
    remote.close();
    copies.lost();
    copies.invalidateAll();
    closing.complete(true);
  }

  /**
   * Adds an action that runs once when this cache is closed, or immediately if it is closed
   * already.
   *
   * @param action for example the removal of meters; its exceptions are ignored
   */
  void onClose(Runnable action) {
    CompletableFuture<?> _ = closing.whenComplete((nothing, failure) -> action.run());
  }

  @Override
  public String toString() {
    return "TieredCache[" + local + "]";
  }

  /** Reports a remote value that the codec cannot decode. */
  private static final class UnreadableValueException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient byte[] bytes;

    UnreadableValueException(byte[] bytes, Throwable cause) {
      super("the codec cannot decode the value, bytes=" + bytes.length, cause);
      this.bytes = bytes;
    }
  }

  /** Handles notifications of changes, in the thread that reads the connection. */
  private final class InvalidationListener implements RemoteListener {
    @Override
    public void invalidated(byte[] key) {
      counts.invalidations.increment();
      try {
        K decoded = codec.decodeKey(key);
        copies.invalidate(decoded);
        loads.reported(decoded);
      } catch (Throwable e) {
        forgetAll();
        warn("the codec cannot decode a changed key, so all local copies are dropped", e);
      }
    }

    @Override
    public void invalidatedAll() {
      forgetAll();
    }

    @Override
    public void lost() {
      copies.lost();
    }

    @Override
    public void restored() {
      counts.flushes.increment();
      loads.invalidateAll();
      copies.restored();
    }
  }
}
