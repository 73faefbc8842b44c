package io.ashlar.cache;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * A view of a {@link Cache} for callers that must not block: a value that has to be loaded is
 * returned as a future.
 *
 * <pre>{@code
 * CompletableFuture<User> user = users.async().get(42L, repository::findLater);
 * }</pre>
 *
 * <p>The view shares the cache's entries, loads and statistics. A key is therefore loaded once for
 * all callers, whether they block in {@link Cache#get} or hold a future, and a change of the key
 * takes precedence over a load that began earlier. With {@link CacheBuilder#refreshAfterWrite}, a
 * stale value is returned immediately and refreshed with the loader of the caller that found it
 * stale.
 *
 * <p><b>Cycles</b> of asynchronous loads that need each other are not detected. Give the loader a
 * time limit, for example with {@link CompletableFuture#orTimeout}.
 *
 * <p>Each future belongs to its caller alone: cancelling it or giving it a time limit does not
 * affect the load or other callers, and leaves nothing behind. If a load is cancelled, a waiting
 * caller takes it over, and its loader is called on the {@linkplain CacheBuilder#executor
 * executor}. Dependent stages may run in the thread that completed the load, so attach a stage that
 * blocks with an {@code Async} method. Thread-safe.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public interface AsyncCache<K, V extends @Nullable Object> {
  /**
   * Returns the value for {@code key}, loading it with {@code loader} if it is absent. Counts as
   * one hit or one miss. Never blocks.
   *
   * @param key the key
   * @param loader starts the load if no other load of the key is in flight
   * @return the value; if the load fails, the future fails with the loader's exception, which is
   *     wrapped in a {@link CacheLoadException} if it is a checked one
   */
  CompletableFuture<V> get(K key, AsyncLoader<? super K, ? extends V> loader);

  /**
   * Returns the values for several keys, loading all absent ones with one call. Stale values are
   * returned and refreshed with the same call.
   *
   * @param keys the keys; duplicates are ignored
   * @param loader starts the load of the absent keys; not called if there are none
   * @return a map with the value of each key that has one, in the order of {@code keys}; if a load
   *     fails, the future fails as that of {@link #get} does
   */
  CompletableFuture<Map<K, @NonNull V>> getAll(
      Collection<? extends K> keys,
      Function<? super Set<K>, ? extends CompletionStage<? extends Map<K, V>>> loader);
}
