package io.ashlar.kv;

import io.ashlar.kv.version.SiblingSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map that loses no write: values written at the same time are kept side by side until
 * a writer that has read them replaces them.
 *
 * <pre>{@code
 * carts.merge("ada", versions -> union(versions, "tea"));
 * }</pre>
 *
 * <p>Each write names what its author has read, as a {@link Context}, and replaces exactly that.
 * The blocking methods wait for at most three seconds, or until the caller's {@link
 * io.ashlar.resilience.Deadline}. Thread-safe.
 *
 * <p>Keys are compared by their encoded bytes, as in a {@link Bucket}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class SiblingBucket<K, V> {
  private final BucketAccess<K, V> access;
  private final int readQuorum;
  private final int writeQuorum;

  SiblingBucket(BucketAccess<K, V> access, BucketOptions options) {
    this(
        access,
        options.readQuorumOf(access.space().spec.copies()),
        access.space().spec.writeQuorum());
  }

  private SiblingBucket(BucketAccess<K, V> access, int readQuorum, int writeQuorum) {
    this.access = access;
    this.readQuorum = readQuorum;
    this.writeQuorum = writeQuorum;
  }

  /**
   * Returns the same bucket with other quorums for the calls made through it.
   *
   * <p>If fewer copies confirm a write than the bucket demands, reads can miss it after a node has
   * lost its data.
   *
   * @param read how many copies a read compares, from 1 to the number of copies
   * @param write how many copies must confirm a write, from 1 to the number of copies
   * @return a view of this bucket
   */
  public SiblingBucket<K, V> withQuorums(int read, int write) {
    return new SiblingBucket<>(
        access, access.requireQuorum("read", read), access.requireQuorum("write", write));
  }

  /**
   * Returns the values of a key.
   *
   * @param key the key
   * @return the values that no writer has replaced
   * @throws NotEnoughReplicasException if too few replicas answer
   * @throws OverloadedException if the node has too many calls
   */
  public Versions<V> get(K key) {
    return access.node().await(() -> getAsync(key));
  }

  /**
   * Returns the values of a key without waiting for them.
   *
   * @param key the key
   * @return a future of what {@link #get} returns
   */
  public CompletableFuture<Versions<V>> getAsync(K key) {
    return BucketAccess.begin(() -> read(access.key(key)));
  }

  private CompletableFuture<Versions<V>> read(byte[] key) {
    return access.read(key, readQuorum).thenApply(cell -> versions(key, cell));
  }

  private Versions<V> versions(byte[] key, byte @Nullable [] cell) {
    SiblingSet set = cell == null ? SiblingSet.EMPTY : SiblingSet.decode(cell);
    List<V> values = set.values().stream().map(access::decode).toList();
    return new Versions<>(values, new Context(key, set.context().encode()));
  }

  /** Returns the context of a writer that has read nothing, so that its value replaces none. */
  Context emptyContext(K key) {
    return new Context(access.key(key), SiblingSet.EMPTY.encode());
  }

  /**
   * Writes a value that replaces what a read has seen.
   *
   * @param key the key
   * @param value the value
   * @param context from a read of the same key
   * @throws IllegalArgumentException if the context belongs to another key
   * @throws NotEnoughReplicasException if too few replicas can be reached; nothing was written
   * @throws WriteUncertainException if too few replicas confirm; the write may exist
   * @throws OverloadedException if the node has too many calls; nothing was written
   */
  public void put(K key, V value, Context context) {
    access.node().await(() -> putAsync(key, value, context));
  }

  /**
   * Writes a value without waiting for it.
   *
   * @param key the key
   * @param value the value
   * @param context from a read of the same key
   * @return a future that is completed when the write has succeeded
   */
  public CompletableFuture<@Nullable Void> putAsync(K key, V value, Context context) {
    return BucketAccess.begin(() -> write(access.key(key), access.value(value), context));
  }

  private CompletableFuture<@Nullable Void> write(
      byte[] key, byte @Nullable [] value, Context context) {
    byte[] seen = context.seenOf(key, access.node().settings().safeguards);
    return access.write(new WriteRequest(key, value, seen, Long.MAX_VALUE, writeQuorum));
  }

  /**
   * Deletes the values that a read has seen. Values written meanwhile stay.
   *
   * @param key the key
   * @param context from a read of the same key
   * @throws KvException as {@link #put} does
   */
  public void delete(K key, Context context) {
    access.node().await(() -> deleteAsync(key, context));
  }

  /**
   * Deletes values without waiting for the result.
   *
   * @param key the key
   * @param context from a read of the same key
   * @return a future that is completed when the deletion has succeeded
   */
  public CompletableFuture<@Nullable Void> deleteAsync(K key, Context context) {
    return BucketAccess.begin(() -> write(access.key(key), null, context));
  }

  /**
   * Reads a key and replaces its values by one. If another writer does the same at the same time,
   * both results are kept, and the next reader merges them.
   *
   * @param key the key
   * @param merger returns the new value for the present ones, of which there may be none
   * @return the new value
   * @throws KvException as {@link #get} and {@link #put} do
   */
  public V merge(K key, Function<? super List<V>, ? extends V> merger) {
    Versions<V> present = get(key);
    V merged = merger.apply(present.values());
    put(key, merged, present.context());
    return merged;
  }

  /**
   * Explains what a read of a key would return, and why. Asks all replicas, and changes nothing.
   *
   * @param key the key
   * @return the versions of all replicas
   */
  public Explanation explain(K key) {
    return access.explain(key, readQuorum);
  }

  @Override
  public String toString() {
    return "SiblingBucket["
        + access.space().spec.name()
        + ", R="
        + readQuorum
        + ", W="
        + writeQuorum
        + "]";
  }
}
