package io.ashlar.kv.node;

import io.ashlar.kv.Context;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.Versions;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.version.SiblingSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A bucket that keeps siblings, with the quorums of its calls. Thread-safe. */
public final class QuorumSiblingBucket<K, V> implements SiblingBucket<K, V> {
  private final BucketAccess<K, V> access;
  private final int readQuorum;
  private final int writeQuorum;

  /** Creates a bucket with the write quorum of its definition. */
  public QuorumSiblingBucket(BucketAccess<K, V> access, int readQuorum) {
    this(access, readQuorum, access.spec().writeQuorum());
  }

  private QuorumSiblingBucket(BucketAccess<K, V> access, int readQuorum, int writeQuorum) {
    this.access = access;
    this.readQuorum = readQuorum;
    this.writeQuorum = writeQuorum;
  }

  @Override
  public SiblingBucket<K, V> withQuorums(int read, int write) {
    return new QuorumSiblingBucket<>(
        access, access.requireQuorum("read", read), access.requireQuorum("write", write));
  }

  @Override
  public Versions<V> get(K key) {
    return access.await(() -> getAsync(key));
  }

  @Override
  public CompletableFuture<Versions<V>> getAsync(K key) {
    return BucketAccess.begin(() -> read(access.key(key)));
  }

  private CompletableFuture<Versions<V>> read(byte[] key) {
    return access.read(key, readQuorum).thenApply(cell -> versions(key, cell));
  }

  private Versions<V> versions(byte[] key, byte @Nullable [] cell) {
    SiblingSet set = cell == null ? SiblingSet.EMPTY : SiblingSet.decode(cell);
    List<V> values = set.values().stream().map(access::decode).toList();
    return new Versions<>(values, new KeyContext(key, set.context().encode()));
  }

  @Override
  public Context emptyContext(K key) {
    return new KeyContext(access.key(key), SiblingSet.EMPTY.encode());
  }

  @Override
  public void put(K key, V value, Context context) {
    access.await(() -> putAsync(key, value, context));
  }

  @Override
  public CompletableFuture<@Nullable Void> putAsync(K key, V value, Context context) {
    return BucketAccess.begin(() -> write(access.key(key), access.value(value), context));
  }

  private CompletableFuture<@Nullable Void> write(
      byte[] key, byte @Nullable [] value, Context context) {
    byte[] seen = KeyContext.seenOf(context, key);
    return access.write(new WriteRequest(key, value, seen, Long.MAX_VALUE, writeQuorum));
  }

  @Override
  public void delete(K key, Context context) {
    access.await(() -> deleteAsync(key, context));
  }

  @Override
  public CompletableFuture<@Nullable Void> deleteAsync(K key, Context context) {
    return BucketAccess.begin(() -> write(access.key(key), null, context));
  }

  @Override
  public Explanation explain(K key) {
    return access.explain(key, readQuorum);
  }

  @Override
  public String toString() {
    return "SiblingBucket["
        + access.spec().name()
        + ", R="
        + readQuorum
        + ", W="
        + writeQuorum
        + "]";
  }
}
