package io.ashlar.kv;

import io.ashlar.kv.bucket.PageIterator;
import io.ashlar.storage.log.Entries;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map with one value for each key.
 *
 * <p>By default each key is linearizable: a read returns the last write that has succeeded, or one
 * in progress. {@link Consistency} describes that and the alternative. Two callers that read,
 * change and write a key can overwrite each other. A {@link ConditionalBucket} prevents that, and a
 * {@link SiblingBucket} keeps both results.
 *
 * <p>Keys are compared by their encoded bytes, not by {@code equals}. A key must not contain a set
 * or a map, whose order can vary.
 *
 * <p>The blocking methods wait for at most the node's {@linkplain KvStoreBuilder#timeout timeout},
 * or until the caller's {@link io.ashlar.resilience.Deadline}. The asynchronous ones fail their
 * future with the same exceptions. Thread-safe.
 *
 * <p>Asynchronous calls are concurrent until their futures complete, even if one thread makes them.
 * If two writes to the same key are in flight, either may win.
 *
 * <p>An encoded key has at most 32 KiB, and a value at most 8 MiB, or 1,000,000 bytes if a client
 * writes it. A larger one, or a string with half of a surrogate pair, cannot be stored.
 *
 * <p>In tests, use a single {@link KvNode} without a directory.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface Bucket<K, V> {
  /**
   * Returns a view of this bucket that uses the given quorums. The default implementation ignores
   * them, and returns this bucket.
   *
   * <pre>{@code
   * prices.withQuorums(1, 2).get("tea"); // fast, but perhaps an old value, if the last write wins
   * }</pre>
   *
   * <p>A linearizable bucket rejects quorums below a majority, and a conditional bucket rejects all
   * explicit quorums. In other buckets, a write acknowledged by fewer than a majority can be lost
   * when a node loses its data or leaves.
   *
   * @param read how many replicas a read compares, from 1 to the number of replicas
   * @param write how many replicas must acknowledge a write, from 1 to the number of replicas
   * @return a view of this bucket
   * @throws IllegalArgumentException if a quorum is out of range, or the bucket does not allow it
   */
  default Bucket<K, V> withQuorums(int read, int write) {
    return this;
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none, or if it was deleted or has expired
   * @throws IllegalArgumentException if the key cannot be stored
   * @throws NotEnoughReplicasException if too few replicas respond
   * @throws OverloadedException if the node has too many calls in flight
   */
  @Nullable V get(K key);

  /**
   * {@return the value of a key, or a default}
   *
   * @param key the key
   * @param absent the result if the key has no value, which may be null
   * @throws IllegalArgumentException if the key cannot be stored
   * @throws KvException as {@link #get} does
   */
  @NullUnmarked // The result is null only if the default is, which no annotation can express.
  default V getOrDefault(K key, V absent) {
    V value = get(key);
    return value != null ? value : absent;
  }

  /**
   * {@return whether a key has a value} It is as consistent as {@link #get}, but transfers no large
   * value if the replicas agree.
   *
   * @param key the key
   * @throws IllegalArgumentException if the key cannot be stored
   * @throws KvException as {@link #get} does
   */
  default boolean containsKey(K key) {
    return get(key) != null;
  }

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
   * Returns the values of several keys, which are read concurrently and not as a snapshot.
   *
   * @param keys any number of keys
   * @return the keys that have a value, in the given order
   * @throws IllegalArgumentException if a key cannot be stored
   */
  default Map<K, V> getAll(Iterable<? extends K> keys) {
    Map<K, V> found = new LinkedHashMap<>();
    keys.forEach(key -> found.computeIfAbsent(key, this::get));
    return found;
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value the value
   * @throws IllegalArgumentException if the key or the value cannot be stored
   * @throws NotEnoughReplicasException if too few replicas can be reached; nothing was written
   * @throws UnknownOutcomeException if too few replicas acknowledge; the write may exist
   * @throws OverloadedException if there are too many calls, or a memory budget or a disk is full;
   *     nothing was written
   * @throws ClockSkewException if the bucket uses last-write-wins and the local clock is skewed;
   *     nothing was written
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
   * Sets the value of a key with a time to live. After the value expires, reads no longer return it
   * and the replicas reclaim its space. Expiry follows the clocks of a majority of the nodes.
   *
   * @param key the key
   * @param value the value
   * @param timeToLive at least a millisecond
   * @throws IllegalArgumentException if the time to live is too short, or the key or the value
   *     cannot be stored
   * @throws KvException as {@link #put(Object, Object)} does
   */
  void put(K key, V value, Duration timeToLive);

  /**
   * Returns when the value of a key expires, by the clocks of the nodes. It is as consistent as
   * {@link #get}.
   *
   * @param key the key
   * @return the time, or empty if the key has no value or its value never expires
   * @throws IllegalArgumentException if the key cannot be stored
   * @throws KvException as {@link #get} does
   * @throws UnsupportedOperationException in the default implementation, which is for test doubles
   */
  default Optional<Instant> expiresAt(K key) {
    throw new UnsupportedOperationException(getClass().getName() + " reports no expiry");
  }

  /**
   * Sets the value of a key for a limited time, without waiting for it.
   *
   * @param key the key
   * @param value the value
   * @param timeToLive at least a millisecond
   * @return a future that is completed when the write has succeeded
   */
  default CompletableFuture<@Nullable Void> putAsync(K key, V value, Duration timeToLive) {
    return CompletableFuture.runAsync(() -> put(key, value, timeToLive), Runnable::run);
  }

  /**
   * Sets the values of several keys, with back-pressure: a bounded number of writes is in progress,
   * and an overload slows them down. Each write has its own timeout. This is not atomic: after an
   * exception, any of the entries may have been written.
   *
   * @param entries any number of entries
   * @throws IllegalArgumentException if a key or a value cannot be stored
   * @throws KvException as {@link #put(Object, Object)} does
   */
  default void putAll(Map<? extends K, ? extends V> entries) {
    entries.forEach(this::put);
  }

  /**
   * Deletes a key. The replicas keep a tombstone until all of them have it.
   *
   * @param key the key; need not exist
   * @throws IllegalArgumentException if the key cannot be stored
   * @throws KvException as {@link #put(Object, Object)} does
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
   * Deletes several keys, with the back-pressure of {@link #putAll}. This is not atomic: after an
   * exception, any of the keys may have been deleted.
   *
   * @param keys any number of keys, which need not exist
   * @throws IllegalArgumentException if a key cannot be stored
   * @throws KvException as {@link #delete} does
   */
  default void deleteAll(Iterable<? extends K> keys) {
    keys.forEach(this::delete);
  }

  /**
   * Deletes all entries, by scanning the bucket and deleting each key that it finds. <b>This is not
   * atomic</b>: readers can see some of the entries, a concurrent write may survive, and after an
   * exception some entries remain. Unlike {@link #drop}, it leaves the bucket usable.
   *
   * @throws KvException as {@link #scan} and {@link #delete} do
   */
  default void clear() {
    entries().forEach(entry -> delete(entry.getKey()));
  }

  /**
   * Returns a page of the entries. A scan returns each key at most once, and every key that exists
   * from its start to its end. It is not a snapshot.
   *
   * @param cursor empty for the first page, then {@link Page#next}
   * @return a few hundred entries, or fewer if they are large
   * @throws IllegalArgumentException if the cursor is malformed
   */
  Page<K, V> scan(String cursor);

  /**
   * {@return all entries, in no meaningful order} They are read in pages of up to a few thousand as
   * the iteration proceeds, so a scan may or may not see concurrent writes.
   */
  default Entries<K, V> entries() {
    return () -> new PageIterator<>(this::scan);
  }

  /**
   * Calls an action for each entry, as {@link #entries} reads them.
   *
   * @param action receives the key and the value
   */
  default void forEach(BiConsumer<? super K, ? super V> action) {
    entries().forEach(entry -> action.accept(entry.getKey(), entry.getValue()));
  }

  /**
   * {@return the number of keys with a value} It queries a majority of each partition's replicas,
   * and rarely needs to read the values.
   */
  default long size() {
    return entries().stream().count();
  }

  /**
   * Deletes the bucket with all its data, on all nodes. Later calls through this object fail, as do
   * calls through other handles that have used the bucket. Opening the name again creates an empty
   * bucket. Idempotent.
   *
   * @throws NotEnoughReplicasException if the metadata group has no majority
   * @throws UnknownOutcomeException if the bucket was dropped, but most replicas of a partition
   *     have not confirmed that. If they are cut off, they serve it until they reconnect
   */
  void drop();

  /**
   * Explains what a read of a key would return, and why. Asks all replicas, and changes nothing.
   *
   * @param key the key
   * @return the versions of all replicas
   * @throws IllegalArgumentException if the key cannot be stored
   */
  Explanation explain(K key);
}
