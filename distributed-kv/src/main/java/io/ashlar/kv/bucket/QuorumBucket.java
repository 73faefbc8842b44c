package io.ashlar.kv.bucket;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.Page;
import io.ashlar.kv.bucket.OverwriteGuard.BlindWrite;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.ReadOperation;
import io.ashlar.kv.coordinator.TimeToLive;
import io.ashlar.kv.coordinator.UnreadableCellException;
import io.ashlar.kv.coordinator.WriteOperation;
import io.ashlar.kv.version.Cell;
import io.ashlar.storage.log.Entries;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A bucket with one value for each key, and the quorums of its calls. Thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public sealed class QuorumBucket<K, V> implements Bucket<K, V> permits PaxosBucket {
  final BucketAccess<K, V> access;
  private final int readQuorum;
  private final int writeQuorum;
  final @Nullable Duration timeToLive;

  /** Creates a bucket. Each quorum may be {@code ReplicaSet.MAJORITY}. */
  public QuorumBucket(
      BucketAccess<K, V> access, int readQuorum, int writeQuorum, @Nullable Duration timeToLive) {
    this.access = access;
    this.readQuorum =
        readQuorum == MAJORITY ? MAJORITY : access.requireQuorum("readQuorum", readQuorum);
    this.writeQuorum =
        writeQuorum == MAJORITY ? MAJORITY : access.requireQuorum("writeQuorum", writeQuorum);
    this.timeToLive = timeToLive;
  }

  @Override
  public Bucket<K, V> withQuorums(int read, int write) {
    return new QuorumBucket<>(
        access,
        access.requireQuorum("read", read),
        access.requireQuorum("write", write),
        timeToLive);
  }

  @Override
  public @Nullable V get(K key) {
    return valueOf(access.runtime.read(() -> reading(key)));
  }

  @Override
  public boolean containsKey(K key) {
    return access.containsKey(key, readQuorum);
  }

  @Override
  public CompletableFuture<@Nullable V> getAsync(K key) {
    return access.begin(() -> reading(key)).thenApply(this::valueOf);
  }

  private ReadOperation reading(K key) {
    return access.read(access.key(key), readQuorum);
  }

  private @Nullable V valueOf(ReadOperation.Result result) {
    Cell cell = result.cell();
    return result.isLive()
        ? access.decodeValue(Objects.requireNonNull(cell).payload().readByte(), result.value())
        : null;
  }

  @Override
  public Map<K, V> getAll(Iterable<? extends K> keys) {
    Map<K, V> found = new LinkedHashMap<>();
    try (CompoundCall call = access.runtime.beginCompound();
        CallWindow window = new CallWindow(access.runtime, call)) {
      for (K key : keys) {
        window.add(
            () -> reading(key),
            result -> {
              V value = valueOf(result);
              if (value != null) {
                found.put(key, value);
              }
            });
      }
    }
    return found;
  }

  @Override
  public void put(K key, V value) {
    access.overwrites.call(putting(key, value, timeToLive));
  }

  @Override
  public void put(K key, V value, Duration duration) {
    access.overwrites.call(putting(key, value, checked(duration)));
  }

  @Override
  public CompletableFuture<@Nullable Void> putAsync(K key, V value) {
    return access.overwrites.begin(() -> putting(key, value, timeToLive));
  }

  @Override
  public CompletableFuture<@Nullable Void> putAsync(K key, V value, Duration duration) {
    return access.overwrites.begin(() -> putting(key, value, checked(duration)));
  }

  @Override
  public Optional<Instant> expiresAt(K key) {
    ReadOperation.Result result = access.runtime.call(reading(key).withoutValue());
    long millis = result.isLive() ? Objects.requireNonNull(result.cell()).expiresAt() : Cell.NEVER;
    return millis == Cell.NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  @Override
  public void putAll(Map<? extends K, ? extends V> entries) {
    try (CompoundCall call = access.runtime.beginCompound()) {
      Map<? extends K, ? extends V> rest =
          access.overwrites.mayErase() ? entries : putWithoutReading(call, entries);
      requireReplaceable(call, rest.keySet());
      try (CallWindow window = new CallWindow(access.runtime, call)) {
        rest.forEach((key, value) ->
            window.<@Nullable Void>add(putting(key, value, timeToLive).writing(), _ -> {}));
      }
    }
  }

  /** Returns the entries that were withheld, because a new version of the type has appeared. */
  private Map<K, V> putWithoutReading(CompoundCall call, Map<? extends K, ? extends V> entries) {
    Map<K, V> withheld = new LinkedHashMap<>();
    try (CallWindow window = new CallWindow(access.runtime, call)) {
      entries.forEach((key, value) -> {
        BlindWrite blind = putting(key, value, timeToLive);
        window.<@Nullable Void>add(
            () -> access.overwrites.withoutRead(blind), _ -> {}, () -> withheld.put(key, value));
      });
    }
    return withheld;
  }

  private void requireReplaceable(CompoundCall call, Collection<? extends K> keys) {
    OverwriteGuard overwrites = access.overwrites;
    try (CallWindow window = new CallWindow(access.runtime, call)) {
      keys.forEach(key -> window.add(() -> reading(key), overwrites::requireReplaceable));
    } catch (UnreadableCellException e) {
      // That cell may be overwritten, but its failure has ended the window.
      keys.forEach(
          key -> overwrites.check(call, () -> reading(key), overwrites::requireReplaceable));
    }
  }

  /** Returns a time to live if it is valid. */
  public static Duration checked(Duration duration) {
    if (duration.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("timeToLive=" + duration + ", must be >= PT0.001S");
    }
    return duration;
  }

  private BlindWrite putting(K key, V value, @Nullable Duration duration) {
    long millis = TimeToLive.millisOf(duration);
    byte[] encoded = access.key(key);
    Cell cell = cellOf(value, millis);
    return new BlindWrite(
        () -> writing(encoded, cell, millis),
        () -> access.read(encoded, readQuorum),
        access.overwrites::requireReplaceable);
  }

  /**
   * Returns a cell without a tag. With a time to live, its expiry is a placeholder that the write
   * replaces.
   */
  final Cell cellOf(V value, long timeToLiveMillis) {
    return Cell.value(access.value(value), timeToLiveMillis > 0 ? 0 : Cell.NEVER);
  }

  Operation<@Nullable Void> writing(byte[] key, Cell cell, long timeToLiveMillis) {
    return new WriteOperation(access.runtime.coordinator(), access.binding, key, cell, writeQuorum)
        .expiringAfter(timeToLiveMillis);
  }

  @Override
  public void delete(K key) {
    access.runtime.call(deleting(access.key(key)));
  }

  @Override
  public CompletableFuture<@Nullable Void> deleteAsync(K key) {
    return access.<@Nullable Void>begin(() -> deleting(access.key(key)));
  }

  @Override
  public void deleteAll(Iterable<? extends K> keys) {
    try (CompoundCall call = access.runtime.beginCompound();
        CallWindow window = new CallWindow(access.runtime, call)) {
      keys.forEach(key -> window.<@Nullable Void>add(() -> deleting(access.key(key)), _ -> {}));
    }
  }

  private Operation<@Nullable Void> deleting(byte[] key) {
    return writing(key, Cell.tombstone(), TimeToLive.UNSTATED);
  }

  @Override
  public void clear() {
    new Eraser(access.runtime, access.binding).clear(readQuorum, writeQuorum);
  }

  @Override
  public Page<K, V> scan(String cursor) {
    return access.scan(cursor, readQuorum, (key, cell) -> access.decodeValue(cell.payload()));
  }

  @Override
  public Entries<K, V> entries() {
    return access.entries(readQuorum, (_, cell) -> access.decodeValue(cell.payload()));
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
    return "Bucket[" + access.name() + ", " + access.binding.request.model() + "]";
  }
}
