package io.ashlar.cache;

import org.jspecify.annotations.Nullable;

/**
 * A function that is notified of every value that leaves the cache.
 *
 * <p><b>Discarded loads.</b> The listener also gets each value that a loader has returned for a
 * requested key and that is not stored, so that it can close it. The cause is {@link
 * RemovalCause#REPLACED} if a write or a newer load came first, {@link RemovalCause#EXPIRED} if the
 * key expired during a refresh and was loaded again, and {@link RemovalCause#EXPLICIT} after an
 * invalidation, or if the weigher or an expiration function threw. An object is not reported in
 * this way if the key has it, had it when its refresh began, or got it from the write that
 * discarded the load. The callers of a discarded load still receive its value, which may be closed
 * by then. An eviction listener does not get such values.
 *
 * <p><b>When.</b> The listener is called after the removal and outside of any lock. It may
 * therefore use the cache, and the key may have a new value by then. With a single thread, removals
 * are reported before the operation that caused them returns. With several threads, removals are
 * reported one at a time, <em>in the order in which they happened</em>, each happening-before the
 * next. To keep that order, one thread may report removals that others caused, while those others
 * continue without waiting. The same holds for removals caused by the listener itself: they are
 * reported after it returns.
 *
 * <p><b>Keep it short.</b> The reporting thread does not return from its own operation before it
 * has reported its own removals and up to 64 others. The {@linkplain CacheBuilder#executor
 * executor} of the cache reports the rest. A listener that blocks holds up the reporting thread.
 * Meanwhile other threads continue, and their removals queue up without limit, including keys and
 * values. Hand long-running work to an executor. {@link Cache#pendingRemovals} returns the length
 * of the queue.
 *
 * <p>Exceptions thrown by the listener are logged and otherwise ignored. If a remapping function
 * causes a removal by writing another key, the listener runs inside that function, and must not
 * write the function's key either.
 *
 * @param <K> type of the keys; nullable for a cache with {@linkplain CacheBuilder#weakKeys weak
 *     keys}
 * @param <V> type of the values
 */
@FunctionalInterface
public interface RemovalListener<K extends @Nullable Object, V> {
  /**
   * Called for each removal.
   *
   * @param key the key; null if and only if the cause is {@link RemovalCause#COLLECTED}
   * @param value the value that left
   * @param cause the reason for the removal
   */
  void onRemoval(K key, V value, RemovalCause cause);
}
