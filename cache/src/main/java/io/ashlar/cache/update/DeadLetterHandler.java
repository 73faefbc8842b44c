package io.ashlar.cache.update;

/**
 * A function that handles changes that are no longer retried. Called without any lock, by the
 * thread that made the last attempt. By then the cache has dropped the key. {@link
 * WriteBehindCache#close} waits for the handler, so the handler must not call {@code close} ({@link
 * WriteBehindCache#closeAsync} is allowed). The handler's own changes to the cache may exceed the
 * limit of dirty keys. Exceptions it throws are logged.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
@FunctionalInterface
public interface DeadLetterHandler<K, V> {
  /**
   * Handles a change that will not be retried.
   *
   * @param change the change that was not written; when it was given up, there was no newer change
   *     of the key
   * @param failure the exception thrown by the last attempt
   */
  void handle(Change<K, V> change, Throwable failure);
}
