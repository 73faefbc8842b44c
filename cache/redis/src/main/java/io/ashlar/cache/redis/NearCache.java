package io.ashlar.cache.redis;

import io.ashlar.cache.Cache;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The protocol for keeping local copies of remote values: it defines the reaction to each event. It
 * performs no I/O, never blocks and has no threads, so tests can replay events in any order.
 *
 * <h2>The race</h2>
 *
 * <pre>
 *   this process                    the remote level
 *   requests k                      returns "old", starts tracking k
 *                                   k is written: sends notice, stops tracking
 *   receives notice: no copy to drop
 *   keeps "old" indefinitely
 * </pre>
 *
 * <p>So each read has a <b>token</b>, from before the request is sent until its response is stored.
 * An invalidation removes the token of its key, and a response without its token is returned to the
 * caller but not stored. (The token is the future of the callers that wait for the response. A
 * caller that requests the same key meanwhile shares that future, unless the key has been
 * invalidated since.)
 *
 * <h2>Without a lock</h2>
 *
 * To an invalidating thread, checking the token and storing the response must look like one step.
 * Instead of holding a lock over both, {@code keep} stores the response <em>before</em> the check,
 * but hidden:
 *
 * <pre>
 *   keep:        put an empty copy   take the token   taken? show the value : remove the copy
 *   invalidate:                      take the token   remove the copy, if any
 * </pre>
 *
 * <p>Only one of them gets the token. If it is {@code keep}, the copy existed before the
 * invalidation began to remove copies, so the invalidation finds it. Otherwise the value is never
 * shown. Either way, a {@code find} that begins after an invalidation has returned never sees a
 * value that was read before it.
 *
 * <h2>When changes go unnoticed</h2>
 *
 * After {@link #lost}, copies are served for a limited time only. {@link #restored} drops all
 * copies and tokens, since each may have missed its invalidation.
 */
final class NearCache<K, V> {
  private final Cache<K, NearCacheEntry<V>> local;
  private final long staleNanos;
  private final LongSupplier ticker;
  private final ConcurrentMap<K, CompletableFuture<@Nullable V>> tokens = new ConcurrentHashMap<>();

  /**
   * The time since which changes may go unnoticed, or null if they are noticed. Calls that write it
   * never overlap.
   */
  private volatile @Nullable Long lostAt;

  /**
   * Creates an empty near cache.
   *
   * @param staleNanos how long copies are served while changes may go unnoticed
   * @param ticker monotonic nanoseconds; read only while changes may go unnoticed
   */
  NearCache(Cache<K, NearCacheEntry<V>> local, long staleNanos, LongSupplier ticker) {
    this.local = local;
    this.staleNanos = staleNanos;
    this.ticker = ticker;
  }

  /** Returns the copy of a value, if there is one that may be used. */
  @Nullable V find(K key) {
    if (lostAt != null && lostNanos() >= staleNanos) {
      return null;
    }
    NearCacheEntry<V> copy = local.getIfPresent(key);
    return copy == null ? null : copy.value();
  }

  /**
   * Registers the token of a request before it is sent. If a request for the key is in flight,
   * returns the token of that request instead. Otherwise returns null.
   */
  @Nullable CompletableFuture<@Nullable V> begin(K key, CompletableFuture<@Nullable V> token) {
    return tokens.putIfAbsent(key, token);
  }

  /** Stores a response if it still has its token. */
  void keep(
      K key, CompletableFuture<@Nullable V> token, V value, long lifetimeNanos, int encodedBytes) {
    NearCacheEntry<V> copy = new NearCacheEntry<>(lifetimeNanos, encodedBytes);
    local.put(key, copy); // may replace a newer copy, which costs one more request
    if (tokens.remove(key, token)) {
      copy.show(value);
    } else {
      local.asMap().remove(key, copy);
    }
  }

  /** Removes the token of a request whose response is not stored or will not arrive. */
  void end(K key, CompletableFuture<@Nullable V> token) {
    tokens.remove(key, token);
  }

  /** Handles a change of a key, whatever its origin. */
  void invalidate(K key) {
    tokens.remove(key);
    local.invalidate(key);
  }

  /** Handles a change that may affect any key. */
  void invalidateAll() {
    tokens.clear();
    local.invalidateAll();
  }

  void lost() {
    if (lostAt == null) {
      lostAt = ticker.getAsLong();
    }
  }

  void restored() {
    invalidateAll(); // must come first, because clearing lostAt lets all copies be served again
    lostAt = null;
  }

  /** Returns for how long changes may have gone unnoticed; 0 if they are noticed. */
  long lostNanos() {
    Long since = lostAt;
    return since == null ? 0 : ticker.getAsLong() - since;
  }
}
