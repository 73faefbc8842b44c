package io.ashlar.kv;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map in which the last write of a key wins.
 *
 * <p>Of two writes that take place at the same time, both succeed and one is lost. If that matters,
 * use a {@link SiblingBucket}. A write that begins after another one has succeeded always wins over
 * it, provided that more than half of the replicas acknowledge each write. That holds even if the
 * second writer has the slower clock.
 *
 * <p>Keys are compared by their encoded bytes, not by {@code equals}. A key must not contain a set
 * or a map, whose order can vary.
 *
 * <p>The blocking methods wait for at most the node's {@linkplain KvNodeBuilder#timeout timeout},
 * or until the caller's {@link io.ashlar.resilience.Deadline}. The asynchronous ones fail their
 * future with the same exceptions. Thread-safe.
 *
 * <p>A fake for tests needs only the abstract methods.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface Bucket<K, V> {
  /**
   * Returns the same bucket with other quorums for the calls made through it.
   *
   * <pre>{@code
   * prices.withQuorums(1, 2).get("tea"); // fast, but perhaps an old value
   * }</pre>
   *
   * <p>If fewer replicas acknowledge a write than the bucket demands, reads can miss it after a
   * node has lost its data.
   *
   * @param read how many replicas a read compares, from 1 to the number of replicas
   * @param write how many replicas must acknowledge a write, from 1 to the number of replicas
   * @return a view of this bucket
   */
  default Bucket<K, V> withQuorums(int read, int write) {
    return this;
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none, or if it was deleted or has expired
   * @throws NotEnoughReplicasException if too few replicas answer
   * @throws OverloadedException if the node has too many calls
   */
  @Nullable V get(K key);

  /**
   * Returns the value of a key without waiting for it.
   *
   * @param key the key
   * @return a future of what {@link #get} returns
   */
  default CompletableFuture<@Nullable V> getAsync(K key) {
    return CompletableFuture.supplyAsync(() -> get(key), Runnable::run);
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value the value
   * @throws NotEnoughReplicasException if too few replicas can be reached; nothing was written
   * @throws UnknownWriteOutcomeException if too few replicas acknowledge; the write may exist
   * @throws OverloadedException if the node has too many calls, or no replica can write to its
   *     disk; nothing was written
   * @throws ClockSkewException if the node's clock is wrong; nothing was written
   */
  void put(K key, V value);

  /**
   * Sets the value of a key without waiting for it.
   *
   * @param key the key
   * @param value the value
   * @return a future that is completed when the write has succeeded
   */
  default CompletableFuture<@Nullable Void> putAsync(K key, V value) {
    return CompletableFuture.runAsync(() -> put(key, value), Runnable::run);
  }

  /**
   * Deletes a key. The replicas keep a tombstone, so that no late copy revives the value.
   *
   * @param key the key; need not exist
   * @throws KvException as {@link #put} does
   */
  void delete(K key);

  /**
   * Deletes a key without waiting for it.
   *
   * @param key the key; need not exist
   * @return a future that is completed when the deletion has succeeded
   */
  default CompletableFuture<@Nullable Void> deleteAsync(K key) {
    return CompletableFuture.runAsync(() -> delete(key), Runnable::run);
  }

  /**
   * Explains what a read of a key would return, and why. Asks all replicas, and changes nothing.
   *
   * @param key the key
   * @return the versions of all replicas
   */
  default Explanation explain(K key) {
    throw new UnsupportedOperationException(getClass().getName() + " has no replicas");
  }
}
