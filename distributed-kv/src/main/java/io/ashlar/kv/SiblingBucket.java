package io.ashlar.kv;

import io.ashlar.kv.bucket.PageIterator;
import io.ashlar.storage.log.Entries;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map that keeps concurrently written values side by side, as siblings, until a writer
 * that has read them replaces them.
 *
 * <pre>{@code
 * carts.merge("ada", versions -> union(versions, "tea"));
 * }</pre>
 *
 * <p>Each write carries the {@link Context} of an earlier read, and replaces exactly the values
 * that this read returned. The blocking methods wait for at most the node's {@linkplain
 * KvStoreBuilder#timeout timeout}, or until the caller's {@link io.ashlar.resilience.Deadline}.
 * Thread-safe.
 *
 * <p>As in a {@link Bucket}, keys are compared by their encoded bytes. The same key and value types
 * are supported.
 *
 * <p>In tests, use a single {@link KvNode} without a directory.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface SiblingBucket<K, V> {
  /**
   * Returns a view of this bucket that uses the given quorums. The default implementation ignores
   * them, and returns this bucket.
   *
   * <p>A write acknowledged by fewer than a majority can be lost when a node loses its data or
   * leaves.
   *
   * @param read how many replicas a read compares, from 1 to the number of replicas
   * @param write how many replicas must acknowledge a write, from 1 to the number of replicas
   * @return a view of this bucket
   * @throws IllegalArgumentException if a quorum is out of range
   */
  default SiblingBucket<K, V> withQuorums(int read, int write) {
    return this;
  }

  /**
   * Returns the values of a key.
   *
   * @param key the key
   * @return the values that no writer has replaced
   * @throws IllegalArgumentException if the key cannot be stored
   * @throws NotEnoughReplicasException if too few replicas respond
   * @throws OverloadedException if the node has too many calls in flight
   */
  Versions<V> get(K key);

  /**
   * {@return whether a key has at least one value} It is as consistent as {@link #get}, but
   * transfers no large values if the replicas agree.
   *
   * @param key the key
   * @throws IllegalArgumentException if the key cannot be stored
   * @throws KvException as {@link #get} does
   */
  default boolean containsKey(K key) {
    return !get(key).values().isEmpty();
  }

  /**
   * Returns the values of a key without waiting for them.
   *
   * @param key the key
   * @return a future of what {@link #get} returns
   */
  default CompletableFuture<Versions<V>> getAsync(K key) {
    return CompletableFuture.supplyAsync(() -> get(key), Runnable::run);
  }

  /**
   * Returns the context of a writer that has read nothing, so that its value replaces none.
   *
   * @param key the key
   * @return a context for this key
   * @throws IllegalArgumentException if the key cannot be stored
   */
  Context emptyContext(K key);

  /**
   * Writes a value that replaces what a read has seen.
   *
   * @param key the key
   * @param value the value
   * @param context from a read of the same key
   * @throws IllegalArgumentException if the context belongs to another key, or the key or the value
   *     cannot be stored
   * @throws NotEnoughReplicasException if too few replicas can be reached; nothing was written
   * @throws UnknownOutcomeException if too few replicas acknowledge; the write may exist
   * @throws OverloadedException if the node has too many calls; nothing was written
   */
  void put(K key, V value, Context context);

  /**
   * Writes a value without waiting for it.
   *
   * @param key the key
   * @param value the value
   * @param context from a read of the same key
   * @return a future that is completed when the write has succeeded
   */
  default CompletableFuture<@Nullable Void> putAsync(K key, V value, Context context) {
    return CompletableFuture.runAsync(() -> put(key, value, context), Runnable::run);
  }

  /**
   * Deletes the values that a read has seen. Values written meanwhile stay.
   *
   * @param key the key
   * @param context from a read of the same key
   * @throws IllegalArgumentException if the context belongs to another key, or the key cannot be
   *     stored
   * @throws KvException as {@link #put} does
   */
  void delete(K key, Context context);

  /**
   * Deletes values without waiting for the result.
   *
   * @param key the key
   * @param context from a read of the same key
   * @return a future that is completed when the deletion has succeeded
   */
  default CompletableFuture<@Nullable Void> deleteAsync(K key, Context context) {
    return CompletableFuture.runAsync(() -> delete(key, context), Runnable::run);
  }

  /**
   * Reads a key and replaces its values with a single value. If another writer does the same at the
   * same time, both results are kept, and the next reader merges them.
   *
   * @param key the key
   * @param merger computes the new value from the current siblings; the list may be empty
   * @return the new value
   * @throws IllegalArgumentException if the key or the value cannot be stored
   * @throws KvException as {@link #get} and {@link #put} do
   */
  default V merge(K key, Function<? super List<V>, ? extends V> merger) {
    Versions<V> current = get(key);
    V merged = merger.apply(current.values());
    put(key, merged, current.context());
    return merged;
  }

  /**
   * Deletes all entries, by scanning the bucket and deleting each key that it finds. <b>This is not
   * atomic</b>: readers can see some of the entries, a concurrent write may survive, and after an
   * exception some entries remain. Unlike {@link #drop}, it leaves the bucket usable.
   *
   * @throws KvException as {@link #scan} and {@link #delete} do
   */
  default void clear() {
    entries().forEach(entry -> delete(entry.getKey(), entry.getValue().context()));
  }

  /**
   * Returns a page of the entries. A scan returns each key at most once, and every key that exists
   * from its start to its end. It is not a snapshot.
   *
   * @param cursor empty for the first page, then {@link Page#next}
   * @return a few hundred entries, or fewer if they are large
   * @throws IllegalArgumentException if the cursor is malformed
   */
  Page<K, Versions<V>> scan(String cursor);

  /**
   * {@return all entries, in no meaningful order} They are read in pages of up to a few thousand as
   * the iteration proceeds, so a scan may or may not see concurrent writes.
   */
  default Entries<K, Versions<V>> entries() {
    return () -> new PageIterator<>(this::scan);
  }

  /**
   * Calls an action for each entry, as {@link #entries} reads them.
   *
   * @param action receives the key and the value
   */
  default void forEach(BiConsumer<? super K, ? super Versions<V>> action) {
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
