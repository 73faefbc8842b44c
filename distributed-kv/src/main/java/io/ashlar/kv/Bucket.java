package io.ashlar.kv;

import io.ashlar.kv.version.LastWriteWins;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map in which the last write of a key wins.
 *
 * <p>Of two writes that take place at the same time, both succeed and one is lost. If that matters,
 * use a {@link SiblingBucket}. A write that begins after another one has succeeded always wins over
 * it, provided that more than half of the replicas confirm each write. That holds even if the
 * second writer has the slower clock.
 *
 * <p>Keys are compared by their encoded bytes, not by {@code equals}. A key must not contain a set
 * or a map, whose order can vary.
 *
 * <p>The blocking methods wait for at most three seconds, or until the caller's {@link
 * io.ashlar.resilience.Deadline}. The asynchronous ones fail their future with the same exceptions.
 * Thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Bucket<K, V> {
  private final BucketAccess<K, V> access;
  private final int readQuorum;
  private final int writeQuorum;
  private final long timeToLiveMillis;

  Bucket(BucketAccess<K, V> access, BucketOptions options) {
    this(
        access,
        options.readQuorumOf(access.space().spec.copies()),
        access.space().spec.writeQuorum(),
        options.timeToLiveMillis());
  }

  private Bucket(
      BucketAccess<K, V> access, int readQuorum, int writeQuorum, long timeToLiveMillis) {
    this.access = access;
    this.readQuorum = readQuorum;
    this.writeQuorum = writeQuorum;
    this.timeToLiveMillis = timeToLiveMillis;
  }

  /**
   * Returns the same bucket with other quorums for the calls made through it.
   *
   * <pre>{@code
   * prices.withQuorums(1, 2).get("tea"); // fast, but perhaps an old value
   * }</pre>
   *
   * <p>If fewer copies confirm a write than the bucket demands, reads can miss it after a node has
   * lost its data.
   *
   * @param read how many copies a read compares, from 1 to the number of copies
   * @param write how many copies must confirm a write, from 1 to the number of copies
   * @return a view of this bucket
   */
  public Bucket<K, V> withQuorums(int read, int write) {
    return new Bucket<>(
        access,
        access.requireQuorum("read", read),
        access.requireQuorum("write", write),
        timeToLiveMillis);
  }

  /**
   * Returns the value of a key.
   *
   * @param key the key
   * @return the value, or null if there is none, or if it was deleted or has expired
   * @throws NotEnoughReplicasException if too few replicas answer
   * @throws OverloadedException if the node has too many calls
   */
  public @Nullable V get(K key) {
    return access.node().await(() -> getAsync(key));
  }

  /**
   * Returns the value of a key without waiting for it.
   *
   * @param key the key
   * @return a future of what {@link #get} returns
   */
  public CompletableFuture<@Nullable V> getAsync(K key) {
    return BucketAccess.begin(() -> read(key));
  }

  private CompletableFuture<@Nullable V> read(K key) {
    return access.read(access.key(key), readQuorum).thenApply(this::valueOf);
  }

  private @Nullable V valueOf(byte @Nullable [] cell) {
    byte[] value =
        cell == null ? null : LastWriteWins.valueOf(cell, access.node().settings().clock.millis());
    return value == null ? null : access.decode(value);
  }

  /**
   * Sets the value of a key.
   *
   * @param key the key
   * @param value the value
   * @throws NotEnoughReplicasException if too few replicas can be reached; nothing was written
   * @throws WriteUncertainException if too few replicas confirm; the write may exist
   * @throws OverloadedException if the node has too many calls, or no replica can write to its
   *     disk; nothing was written
   * @throws ClockSkewException if the node's clock is wrong; nothing was written
   */
  public void put(K key, V value) {
    access.node().await(() -> putAsync(key, value));
  }

  /**
   * Sets the value of a key without waiting for it.
   *
   * @param key the key
   * @param value the value
   * @return a future that is completed when the write has succeeded
   */
  public CompletableFuture<@Nullable Void> putAsync(K key, V value) {
    return BucketAccess.begin(() -> write(key, access.value(value), timeToLiveMillis));
  }

  private CompletableFuture<@Nullable Void> write(
      K key, byte @Nullable [] value, long millisToLive) {
    return access.write(new WriteRequest(access.key(key), value, null, millisToLive, writeQuorum));
  }

  /**
   * Deletes a key. The replicas keep a tombstone, so that no late copy revives the value.
   *
   * @param key the key; need not exist
   * @throws KvException as {@link #put} does
   */
  public void delete(K key) {
    access.node().await(() -> deleteAsync(key));
  }

  /**
   * Deletes a key without waiting for it.
   *
   * @param key the key; need not exist
   * @return a future that is completed when the deletion has succeeded
   */
  public CompletableFuture<@Nullable Void> deleteAsync(K key) {
    return BucketAccess.begin(() -> write(key, null, Long.MAX_VALUE));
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
    return "Bucket["
        + access.space().spec.name()
        + ", R="
        + readQuorum
        + ", W="
        + writeQuorum
        + "]";
  }
}
