package io.ashlar.kv.node;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.version.LastWriteWins;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A bucket in which the last write wins, with the quorums of its calls. Thread-safe. */
public final class QuorumBucket<K, V> implements Bucket<K, V> {
  private final BucketAccess<K, V> access;
  private final int readQuorum;
  private final int writeQuorum;
  private final long timeToLiveMillis;

  /** Creates a bucket with the write quorum of its definition. */
  public QuorumBucket(BucketAccess<K, V> access, int readQuorum, long timeToLiveMillis) {
    this(access, readQuorum, access.spec().writeQuorum(), timeToLiveMillis);
  }

  private QuorumBucket(
      BucketAccess<K, V> access, int readQuorum, int writeQuorum, long timeToLiveMillis) {
    this.access = access;
    this.readQuorum = readQuorum;
    this.writeQuorum = writeQuorum;
    this.timeToLiveMillis = timeToLiveMillis;
  }

  @Override
  public Bucket<K, V> withQuorums(int read, int write) {
    return new QuorumBucket<>(
        access,
        access.requireQuorum("read", read),
        access.requireQuorum("write", write),
        timeToLiveMillis);
  }

  @Override
  public @Nullable V get(K key) {
    return access.await(() -> getAsync(key));
  }

  @Override
  public CompletableFuture<@Nullable V> getAsync(K key) {
    return BucketAccess.begin(() -> read(key));
  }

  private CompletableFuture<@Nullable V> read(K key) {
    return access.read(access.key(key), readQuorum).thenApply(this::valueOf);
  }

  private @Nullable V valueOf(byte @Nullable [] cell) {
    byte[] value = cell == null ? null : LastWriteWins.valueOf(cell, access.millis());
    return value == null ? null : access.decode(value);
  }

  @Override
  public void put(K key, V value) {
    access.await(() -> putAsync(key, value));
  }

  @Override
  public CompletableFuture<@Nullable Void> putAsync(K key, V value) {
    return BucketAccess.begin(() -> write(key, access.value(value), timeToLiveMillis));
  }

  private CompletableFuture<@Nullable Void> write(
      K key, byte @Nullable [] value, long millisToLive) {
    return access.write(new WriteRequest(access.key(key), value, null, millisToLive, writeQuorum));
  }

  @Override
  public void delete(K key) {
    access.await(() -> deleteAsync(key));
  }

  @Override
  public CompletableFuture<@Nullable Void> deleteAsync(K key) {
    return BucketAccess.begin(() -> write(key, null, Long.MAX_VALUE));
  }

  @Override
  public Explanation explain(K key) {
    return access.explain(key, readQuorum);
  }

  @Override
  public String toString() {
    return "Bucket[" + access.spec().name() + ", R=" + readQuorum + ", W=" + writeQuorum + "]";
  }
}
