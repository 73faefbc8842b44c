package io.ashlar.kv.bucket;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.Context;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.Page;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.Versions;
import io.ashlar.kv.bucket.OverwriteGuard.BlindWrite;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.KeyContext;
import io.ashlar.kv.coordinator.SiblingWrite;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.storage.log.Entries;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A bucket that keeps siblings, and the quorums of its calls. Thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class QuorumSiblingBucket<K, V> implements SiblingBucket<K, V> {
  private final BucketAccess<K, V> access;
  private final int readQuorum;
  private final int writeQuorum;

  /** Creates a bucket. Each quorum may be {@code ReplicaSet.MAJORITY}. */
  public QuorumSiblingBucket(BucketAccess<K, V> access, int readQuorum, int writeQuorum) {
    this.access = access;
    this.readQuorum =
        readQuorum == MAJORITY ? MAJORITY : access.requireQuorum("readQuorum", readQuorum);
    this.writeQuorum =
        writeQuorum == MAJORITY ? MAJORITY : access.requireQuorum("writeQuorum", writeQuorum);
  }

  @Override
  public SiblingBucket<K, V> withQuorums(int read, int write) {
    return new QuorumSiblingBucket<>(
        access, access.requireQuorum("read", read), access.requireQuorum("write", write));
  }

  @Override
  public Versions<V> get(K key) {
    byte[] encoded = access.key(key);
    return versions(encoded, access.runtime.read(() -> access.read(encoded, readQuorum)).cell());
  }

  @Override
  public boolean containsKey(K key) {
    return access.containsKey(key, readQuorum);
  }

  @Override
  public CompletableFuture<Versions<V>> getAsync(K key) {
    return CompletableFuture.supplyAsync(() -> access.key(key), Runnable::run)
        .thenCompose(encoded ->
            access
                .runtime
                .begin(access.read(encoded, readQuorum))
                .thenApply(result -> versions(encoded, result.cell())));
  }

  private Versions<V> versions(byte[] encodedKey, @Nullable Cell cell) {
    SiblingSet set = SiblingSet.of(cell);
    List<V> values =
        set.values().stream().map(payload -> access.decodeValue(Fields.input(payload))).toList();
    return new Versions<>(
        values,
        Context.parse(
            KeyContext.of(access.name(), encodedKey, access.scanner.bound(), set).token()));
  }

  @Override
  public Context emptyContext(K key) {
    return Context.parse(
        KeyContext.of(access.name(), access.key(key), /* bound= */ null, SiblingSet.EMPTY).token());
  }

  @Override
  public void put(K key, V value, Context context) {
    access.overwrites.call(putting(key, value, context));
  }

  @Override
  public CompletableFuture<@Nullable Void> putAsync(K key, V value, Context context) {
    return access.overwrites.begin(() -> putting(key, value, context));
  }

  private BlindWrite putting(K key, V value, Context context) {
    byte[] bytes = access.value(value);
    byte[] encoded = access.key(key);
    KeyContext seen = parse(context, encoded);
    return new BlindWrite(
        () -> writing(encoded, bytes, seen),
        () -> access.read(encoded, readQuorum),
        stored -> requireReplaceable(stored.cell(), seen));
  }

  /** Checks only the siblings that the write's context covers, because the others remain. */
  private void requireReplaceable(@Nullable Cell stored, KeyContext seen) {
    for (byte[] payload : seen.replacedIn(SiblingSet.of(stored), access.scanner.bound())) {
      access.overwrites.requireReplaceable(Fields.input(payload));
    }
  }

  @Override
  public void delete(K key, Context context) {
    access.runtime.call(deleting(key, context));
  }

  @Override
  public CompletableFuture<@Nullable Void> deleteAsync(K key, Context context) {
    return access.<@Nullable Void>begin(() -> deleting(key, context));
  }

  @Override
  public V merge(K key, Function<? super List<V>, ? extends V> merger) {
    byte[] encoded = access.key(key);
    try (CompoundCall call = access.runtime.beginCompound()) {
      Cell cell = access.runtime.read(() -> call.step(access.read(encoded, readQuorum))).cell();
      Versions<V> current = versions(encoded, cell);
      V merged = merger.apply(current.values());
      KeyContext seen = parse(current.context(), encoded);
      SiblingWrite write = writing(encoded, access.value(merged), seen);
      requireReplaceable(cell, seen);
      access.runtime.call(call.step(write));
      return merged;
    }
  }

  private SiblingWrite deleting(K key, Context context) {
    byte[] encoded = access.key(key);
    return writing(encoded, /* value= */ null, parse(context, encoded));
  }

  private SiblingWrite writing(byte[] key, byte @Nullable [] value, KeyContext seen) {
    return new SiblingWrite(
        access.runtime.coordinator(), access.binding, key, seen, value, writeQuorum);
  }

  private KeyContext parse(Context context, byte[] key) {
    return KeyContext.parse(Objects.requireNonNull(context, "context").token(), access.name(), key);
  }

  @Override
  public void clear() {
    new Eraser(access.runtime, access.binding).clear(readQuorum, writeQuorum);
  }

  @Override
  public Page<K, Versions<V>> scan(String cursor) {
    return access.scan(cursor, readQuorum, (key, cell) -> versions(KeyLayout.encoded(key), cell));
  }

  @Override
  public Entries<K, Versions<V>> entries() {
    return access.entries(readQuorum, (key, cell) -> versions(KeyLayout.encoded(key), cell));
  }

  @Override
  public long size() {
    return access.scanner.size();
  }

  @Override
  public void drop() {
    access.drop();
  }

  @Override
  public Explanation explain(K key) {
    return access.explain(key, readQuorum);
  }

  @Override
  public String toString() {
    return "SiblingBucket[" + access.name() + "]";
  }
}
