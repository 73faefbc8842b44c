package io.ashlar.cache.redis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The second level of a cache: values that several processes share, with notifications of changes.
 *
 * <p><b>The essential guarantee</b>: if a key changes after a {@link #get} has read it, the store
 * notifies the listener. It calls {@link RemoteListener#invalidated} for the key at some time after
 * that {@code get} was called, possibly before its stage completes, or it calls {@link
 * RemoteListener#lost} and later {@link RemoteListener#restored}. Changes made through this object
 * are exempt, since its caller knows of them. They may even end the tracking of the key, as they do
 * in Redis.
 *
 * <p>{@link RedisStore} is the only real implementation; tests substitute simulated ones. This is a
 * class so that its methods need not be public.
 *
 * <p>Thread-safe. No method blocks. Each stage completes within a bounded time, exceptionally if
 * necessary, and a method that cannot start its request returns a failed stage. A change that was
 * reported as failed may still have taken effect.
 */
abstract class RemoteStore implements AutoCloseable {

  /**
   * Sets the listener for changes. Called once, before any other method.
   *
   * @param listener receives the notifications
   * @throws IllegalStateException if there is already a listener, since each cache needs its own
   *     store
   */
  abstract void listen(RemoteListener listener);

  /**
   * Reads a value and tracks changes of its key from then on.
   *
   * @param key the key
   * @return a stage with the value, or null if there is none
   */
  abstract CompletionStage<@Nullable RemoteValue> get(byte[] key);

  /**
   * Writes a value.
   *
   * @param key the key
   * @param value the value
   * @param ttl the time to live, more than zero
   * @return a stage that completes when the value is written
   */
  abstract CompletionStage<Void> put(byte[] key, byte[] value, Duration ttl);

  /**
   * Removes a value, if there is one.
   *
   * @param key the key
   * @return a stage that completes when the key has no value
   */
  abstract CompletionStage<Void> remove(byte[] key);

  /**
   * Removes several values, with fewer requests than {@link #remove} where that is possible.
   *
   * @param keys at least one key
   * @return a stage that completes when none of the keys has a value
   */
  CompletionStage<Void> removeAll(List<byte[]> keys) {
    return CompletableFuture.allOf(
        keys.stream()
            .map(key -> remove(key).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Atomically changes a value if it equals the expected one.
   *
   * @param key the key
   * @param expected the expected value, or null if there must be none
   * @param value the new value, or null to remove it
   * @param ttl the time to live, more than zero
   * @return a stage with true if the value was changed
   */
  abstract CompletionStage<Boolean> replace(
      byte[] key, byte @Nullable [] expected, byte @Nullable [] value, Duration ttl);

  /**
   * {@return false if {@link #keys} can include keys of other applications} {@link
   * TieredCache#invalidateAll} is rejected in that case.
   */
  boolean ownsAllKeys() {
    return true;
  }

  /**
   * Returns the keys that have a value. One that is added or removed meanwhile may be missing.
   *
   * @return a stage with the keys, in unspecified order; a key may occur twice
   */
  abstract CompletionStage<List<byte[]>> keys();

  /** Closes the store. Later requests fail. Idempotent; returns within a bounded time. */
  @Override
  public abstract void close();
}
