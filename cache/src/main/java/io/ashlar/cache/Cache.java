package io.ashlar.cache;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * A cache in the memory of this process: a bounded map from keys to values that evicts the entries
 * least likely to be requested again.
 *
 * <pre>{@code
 * Cache<Long, User> users = Cache.builder().name("users").maximumSize(10_000).build();
 * User user = users.get(42L, repository::find);
 * }</pre>
 *
 * <p>Code that only reads and changes values can depend on {@link MinimalCache} instead, and then
 * also works with a guarded or a two-level cache.
 *
 * <p><b>Bound.</b> The number of entries (or their total weight) never exceeds the maximum, not
 * even briefly: eviction happens before a new entry becomes visible. The policy chooses the entries
 * to evict ({@link CacheBuilder#policy}). The default one weighs how often a key was requested
 * lately against how recently (TinyLFU).
 *
 * <p><b>Expiration.</b> Entries can expire ({@link CacheBuilder#expireAfterWrite} and others). An
 * expired value is never returned, to the nanosecond of the ticker. A later operation removes it,
 * with cause {@link RemovalCause#EXPIRED}: every write removes a few expired entries, and every
 * method that counts entries removes them all. When space is needed, expired entries go first,
 * except those that are not found quickly (such as those that expired within the last millisecond).
 * With a {@link CacheBuilder#scheduler}, expired entries are removed even if the cache is idle.
 *
 * <p><b>Loading.</b> {@link #get} runs the loader in the calling thread, once for all threads that
 * miss the same key at the same time. It holds no lock meanwhile, so loads of other keys proceed
 * and a loader may use the cache. A cycle of loads that would deadlock is reported as an exception.
 * A change made during a load takes precedence: after {@link #put} or {@link #invalidate}, the
 * result of a load that began earlier is returned to the callers that waited for it but is not
 * stored, and a later {@code get} does not join that load.
 *
 * <p><b>Threads.</b> All methods are thread-safe. Each takes effect at one instant between its call
 * and its return, with two exceptions: a {@code get} that loads has two such instants, the miss and
 * the moment its result is stored; and an eviction takes effect separately, before the write that
 * it makes room for. Hits take no lock with the default policy; any other policy uses one lock for
 * the whole cache. Actions in a thread before it stores a value happen-before actions in another
 * thread after it gets that value.
 *
 * <p><b>Keys</b> need consistent {@code equals} and {@code hashCode} methods whose results do not
 * change. {@code equals} may run while the cache is locked, so it must be fast and must not use the
 * cache; {@code hashCode} runs without the lock. Hash codes that are close together or regular do
 * no harm. Keys that share one {@code hashCode} are searched in O(log n) if they are comparable,
 * entries, sets or lists; their {@code compareTo} and {@code hashCode} may then run while the cache
 * is locked, too. Other keys that share a {@code hashCode} are compared one by one, and a warning
 * in the log names their class.
 *
 * <p>The cache never puts a key into an exception message or a log, so keys may be secrets. Neither
 * keys nor values may be null; a null is rejected with a {@link NullPointerException} that names
 * the parameter. A loader, however, may return null to report that there is no value (a cache for
 * such a loader is a {@code Cache<K, @Nullable V>}).
 *
 * <p><b>Cost.</b> Every operation is O(1) expected, a put that evicts O(1) amortized; {@link
 * #invalidateAll} is O(n). When the table has to grow, one insertion takes O(n), which is O(1)
 * amortized. A hit allocates nothing.
 *
 * <p>The interface is sealed, so later versions can add methods without breaking other
 * implementations. To replace the cache in a test, depend on {@link MinimalCache}.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public sealed interface Cache<K, V extends @Nullable Object> extends MinimalCache<K, @NonNull V>
    permits BoundedCache {
  /** {@return a builder} Set a bound before building the cache. */
  static CacheBuilder<Object, @Nullable Object> builder() {
    return new CacheBuilder<>();
  }

  /**
   * Returns the value for {@code key}. If it is absent and the cache was built with a loader
   * ({@link CacheBuilder#build(CacheLoader)}), it is loaded as {@link #get(Object, CacheLoader)}
   * does.
   *
   * @param key the key
   * @return the value, or null if there is none
   * @throws CacheLoadException if the loader threw a checked exception, in this thread or another;
   *     an unchecked exception is thrown as it is
   */
  @Override
  @Nullable V get(K key);

  /**
   * Returns the value for {@code key} if it is present. Counts as a hit or a miss; a hit also
   * counts as a use. Never loads and never waits for a load. It waits for a remapping function only
   * if the value has expired while that function is running.
   *
   * @param key the key
   * @return the value, or null if the key is absent
   */
  @Nullable V getIfPresent(K key);

  /**
   * Returns the value for {@code key}, loading it with {@code loader} if it is absent.
   *
   * <p>Counts as one hit or one miss. On a miss, the loader runs in the calling thread. If another
   * thread is already loading the key, the caller blocks until that load ends and shares its result
   * or failure; its own {@code loader} is not used. A null result is returned to all of these
   * callers and is not stored, so the next call loads again.
   *
   * <p><b>Failures.</b> An unchecked exception or an error of the loader is thrown as it is. A
   * checked exception is wrapped in a {@link CacheLoadException}. This holds for the thread that
   * ran the loader and for those that waited, so error handling does not depend on which thread
   * came first. Nothing is stored, and the next call loads again. If a loader throws {@link
   * InterruptedException}, the interrupt flag of its thread is set.
   *
   * <p>A failure is not shared if it only means that the loading caller gave up: its thread is
   * interrupted, or the exception or one of its causes is an {@code InterruptedException} or a
   * {@link java.util.concurrent.CancellationException}. A waiting caller then takes over the load
   * with its own loader.
   *
   * @param key the key
   * @param loader loads the value if it is absent
   * @return the value; null only if the loader returned null
   * @throws CacheLoadException if the loader threw a checked exception, in this thread or another;
   *     an unchecked exception is thrown as it is
   * @throws RecursiveLoadException if a loader calls this method, directly or through other loads
   *     and threads, for a key whose load is waiting for that loader
   * @throws LoadInterruptedException if the thread is interrupted while it waits for another
   *     thread's load; its interrupt flag is set and the load continues
   */
  V get(K key, CacheLoader<? super K, V> loader);

  /**
   * Returns the values for many keys, loading all absent ones with one call.
   *
   * <p>Each key counts as one hit or one miss, and the call of the loader as one load. Keys that
   * another thread is loading are not loaded again: this call waits for them after its own load has
   * completed and been stored. If the loader fails, none of its results is stored, and the failure
   * is passed to every caller waiting for one of its keys.
   *
   * @param keys the keys; duplicates are ignored
   * @param loader loads the absent values; not called if there are none
   * @return a new map with the value of each key that has one
   * @throws CacheLoadException if this loader, or another thread's loader of one of the keys, threw
   *     a checked exception; an unchecked exception is thrown as it is
   * @throws RecursiveLoadException if a load is part of a cycle of loads that wait for each other
   * @throws LoadInterruptedException if the thread is interrupted while it waits
   */
  Map<K, @NonNull V> getAll(
      Collection<? extends K> keys, BulkLoader<? super K, ? extends V> loader);

  /**
   * Loads a key again in the background, with the loader that the cache was built with. Callers get
   * the old value until the new one is stored. If the key is already being loaded, no second load
   * starts. A key that is present is loaded by {@link CacheLoader#reload}. A loader must not wait
   * for a refresh of its own key.
   *
   * @param key the key
   * @return completes with the loader's result even if that is not stored, or with null if the key
   *     has no value any more; if the load fails, the old value stays, and the future fails with
   *     the exception that {@link #get(Object, CacheLoader)} would throw
   * @throws IllegalStateException if the cache was built without a loader
   */
  CompletableFuture<V> refresh(K key);

  /**
   * Returns a view of the cache for callers that must not block while a value is loaded.
   *
   * @return a view; each call may return another object
   */
  AsyncCache<K, V> async();

  /**
   * Sets the value for {@code key}. A previous value is removed with cause {@link
   * RemovalCause#REPLACED}, unless it is the same object. If space is needed, entries are evicted
   * with cause {@link RemovalCause#SIZE}. An entry heavier than the maximum is itself evicted
   * immediately, with cause {@code SIZE}, and no other key is affected. The same happens to a heavy
   * entry that would replace many others, if those were requested more often.
   *
   * @param key the key
   * @param value the value
   * @throws IllegalArgumentException if the weigher returns a negative weight; the cache is
   *     unchanged
   */
  @Override
  void put(K key, @NonNull V value);

  /**
   * Sets the value for {@code key} as {@link #put(Object, Object)} does, with its own time to live.
   * That duration replaces the builder's for this value only, and gets no jitter. {@link
   * CacheBuilder#expireAfterAccess} can still end it earlier. The {@code compute}, {@code merge}
   * and {@code replace} methods of {@link #asMap} keep the resulting expiry, whereas another {@code
   * put} or a refresh replaces it.
   *
   * @param key the key
   * @param value the value
   * @param timeToLive a positive duration; more than 292 years means never
   * @throws IllegalArgumentException if the duration is not positive, or the weight is negative
   * @throws IllegalStateException unless the cache was built with {@link CacheBuilder#timeToLive},
   *     or with {@link CacheBuilder#expireAfterWrite} and without {@code refreshAfterWrite}
   */
  void put(K key, @NonNull V value, Duration timeToLive);

  /**
   * Returns how long the entry for {@code key} has left, unless it is used or written again. Counts
   * as neither a use nor a request.
   *
   * @param key the key
   * @return a positive duration, or empty if there is no entry or it never expires
   */
  Optional<Duration> expiresIn(K key);

  /**
   * Removes the entry for {@code key}, if there is one, with cause {@link RemovalCause#EXPLICIT}.
   * The result of an in-flight load of the key will not be stored. Waits for a remapping function
   * of the key ({@link #asMap}), but never for a load.
   *
   * @param key the key
   */
  @Override
  void invalidate(K key);

  /**
   * Removes the entries of several keys, as {@link #invalidate} does for each of them. O(number of
   * keys).
   *
   * @param keys the keys
   */
  void invalidateAll(Collection<? extends K> keys);

  /**
   * Removes every entry whose key matches, with cause {@link RemovalCause#EXPLICIT}. The results of
   * in-flight loads of such keys will not be stored. O(n), without holding the lock for long.
   *
   * @param predicate returns true for the keys to remove; called without a lock
   */
  void invalidateIf(Predicate<? super K> predicate);

  /**
   * Removes every entry with cause {@link RemovalCause#EXPLICIT}. Results of in-flight loads will
   * not be stored. O(n). All entries go at one instant, unless a remapping function is running:
   * then this method works as {@link #invalidateIf} does.
   */
  void invalidateAll();

  /**
   * Returns the cache as a live map. Every operation on a single key is linearizable, also with
   * respect to eviction, expiration and loads.
   *
   * <ul>
   *   <li>A remapping function, that of {@code compute}, {@code computeIfAbsent}, {@code
   *       computeIfPresent}, {@code merge} or {@code replaceAll}, runs at most once for a key, and
   *       owns the key meanwhile. Other writers of that key wait, and eviction and expiration pass
   *       over the entry. The entry still counts towards the bound. Readers get the old value, and
   *       other keys do not wait. The function may change the value in place. If it throws, the
   *       caller gets that exception, and the entry stays.
   *   <li>A function starts when a load of its key has ended, and sees the loaded value. No method
   *       of this view reacts to an interrupt.
   *   <li>A function may use other keys, but must not write its own. That, and any other cycle of
   *       threads that wait for each other's keys, throws a {@link RecursiveLoadException}.
   *   <li>{@code get} and {@code computeIfAbsent} count as a request and a use, and never refresh a
   *       value. A {@code putIfAbsent} that finds a value counts as a use. Functions do not count
   *       as loads.
   *   <li>Removing a key discards its in-flight load or refresh, as {@link #invalidate} does.
   *       Removals that depend on the value see only values that are present, and disturb no load
   *       of a key that they leave unchanged.
   *   <li>Iterators are weakly consistent: they return every entry that is present throughout the
   *       iteration exactly once, with its value at the time it is reached. {@code remove} removes
   *       the key only if its value still equals the one that was returned.
   *   <li>Null keys and values are rejected. Removals have cause {@code EXPLICIT}.
   * </ul>
   *
   * @return a view; each call may return another object
   */
  ConcurrentMap<K, @NonNull V> asMap();

  /**
   * Returns the number of entries, including those of weight 0.
   *
   * @return the exact number at this instant, at least 0
   */
  long size();

  /**
   * Returns the total weight of the entries. Equals {@link #size} if there is no weigher.
   *
   * @return the exact sum at this instant, from 0 to the maximum
   */
  long weightedSize();

  /**
   * {@return the maximum number of entries, or their maximum total weight if there is a weigher, at
   * least 0}
   */
  long maximum();

  /**
   * Changes the maximum. If the cache exceeds it, the policy evicts entries with cause {@link
   * RemovalCause#SIZE}, so the new bound holds when this method returns. If necessary, it waits for
   * remapping functions to release their entries. The policy keeps its access statistics. O(1) plus
   * O(1) for each evicted entry, all under the lock. The table shrinks only in {@link
   * #invalidateAll}.
   *
   * @param maximum the maximum number of entries, or their maximum total weight if there is a
   *     weigher; with 0 only entries of weight 0 are kept
   * @throws IllegalArgumentException if it is below 0
   */
  void setMaximum(long maximum);

  /**
   * Returns the number of removals that the {@link RemovalListener} has not finished processing.
   * They queue up without limit while the listener is busy, so a number that keeps growing means
   * that the listener is too slow or hangs. Takes no lock.
   *
   * @return the number at this instant, including the removal being reported; 0 if there is no
   *     listener
   */
  long pendingRemovals();

  /**
   * {@return the counts since the cache was built} They are exact once the threads that use the
   * cache have paused. While those threads run, hits and misses may be slightly older or newer than
   * the other counts.
   */
  CacheStats stats();

  /** {@return whether keys are held weakly and compared by identity} */
  boolean hasWeakKeys();

  /** {@return the name given to the builder} */
  @Override
  String name();
}
