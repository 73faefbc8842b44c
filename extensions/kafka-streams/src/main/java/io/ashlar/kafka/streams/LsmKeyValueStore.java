package io.ashlar.kafka.streams;

import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.WriteBatch;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.jspecify.annotations.Nullable;

/** A key-value store in an {@link LsmStore}. A prefix separates its keys from the reserved ones. */
class LsmKeyValueStore extends LsmStateStore implements KeyValueStore<Bytes, byte[]> {
  /**
   * Below this estimate, entries are counted exactly, because an estimate can be off by a whole
   * block of a table.
   */
  private static final int EXACT_COUNT_LIMIT = 1000;

  /** Makes Kafka store the timestamp of each record in its value. */
  static final class Timestamped extends LsmKeyValueStore implements TimestampedBytesStore {
    Timestamped(String name) {
      super(name);
    }
  }

  /** Makes Kafka store the headers and the timestamp of each record in its value. */
  static final class WithHeaders extends LsmKeyValueStore implements HeadersBytesStore {
    WithHeaders(String name) {
      super(name);
    }
  }

  LsmKeyValueStore(String name) {
    super(name);
  }

  @Override
  Path rocksDbDirectory(Path taskDirectory) {
    return taskDirectory.resolve("rocksdb").resolve(name());
  }

  @Override
  void initialized(StateStoreContext storeContext) {
    files();
  }

  @Override
  boolean endsIteratorsWhenClosed() {
    return false;
  }

  @Override
  void restore(Bytes key, byte @Nullable [] value, WriteBatch batch) {
    add(storedKey(key.get()), value, batch);
  }

  @Override
  public byte @Nullable [] get(Bytes key) {
    return read(storedKey(key.get()));
  }

  @Override
  public void put(Bytes key, byte @Nullable [] value) {
    write(storedKey(key.get()), value);
  }

  @Override
  public byte @Nullable [] putIfAbsent(Bytes key, byte @Nullable [] value) {
    byte[] present = get(key);
    if (present == null) {
      put(key, value);
    }
    return present;
  }

  @Override
  public void putAll(List<KeyValue<Bytes, byte[]>> entries) {
    WriteBatch batch = new WriteBatch();
    entries.forEach(entry -> add(storedKey(entry.key.get()), entry.value, batch));
    change(store -> store.write(batch));
  }

  @Override
  public byte @Nullable [] delete(Bytes key) {
    byte[] present = get(key);
    put(key, null);
    return present;
  }

  @Override
  public KeyValueIterator<Bytes, byte[]> range(@Nullable Bytes from, @Nullable Bytes to) {
    return iterate(bounds(from, to), Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Bytes, byte[]> reverseRange(@Nullable Bytes from, @Nullable Bytes to) {
    return iterate(bounds(from, to), Direction.BACKWARD);
  }

  @Override
  public KeyValueIterator<Bytes, byte[]> all() {
    return range(null, null);
  }

  @Override
  public KeyValueIterator<Bytes, byte[]> reverseAll() {
    return reverseRange(null, null);
  }

  @Override
  public <S extends Serializer<P>, P> KeyValueIterator<Bytes, byte[]> prefixScan(
      P prefix, S serializer) {
    byte[] bytes = serializer.serialize(null, Objects.requireNonNull(prefix, "prefix"));
    return iterate(ReadOptions.ofDefaults().prefix(storedKey(bytes)), Direction.FORWARD);
  }

  /** Kafka's upper bound is inclusive, so the range ends at the next possible key. */
  private ReadOptions bounds(@Nullable Bytes from, @Nullable Bytes to) {
    warnIfReversed(from, to);
    ReadOptions all = ReadOptions.ofDefaults();
    ReadOptions bounds = from == null ? all : all.from(storedKey(from.get()));
    return bounds.to(
        to == null
            ? ReservedKey.endOfData()
            : storedKey(Arrays.copyOf(to.get(), to.get().length + 1)));
  }

  private KeyValueIterator<Bytes, byte[]> iterate(ReadOptions bounds, Direction direction) {
    return scan(bounds, source -> () -> next(source, direction)).begin();
  }

  private static @Nullable KeyValue<Bytes, byte[]> next(LsmIterator source, Direction direction) {
    direction.advance(source);
    if (!source.isValid()) {
      return null;
    }
    byte[] stored = source.key();
    return KeyValue.pair(Bytes.wrap(Arrays.copyOfRange(stored, 1, stored.length)), source.value());
  }

  /** Like RocksDB's estimate, this includes old versions that no compaction has dropped yet. */
  @Override
  public long approximateNumEntries() {
    long estimate = call(store -> store.estimate(new byte[0], ReservedKey.endOfData()).entries());
    if (estimate >= EXACT_COUNT_LIMIT) {
      return estimate;
    }
    try (KeyValueIterator<Bytes, byte[]> entries = all()) {
      long count = 0;
      for (; count < EXACT_COUNT_LIMIT && entries.hasNext(); entries.next()) {
        count++;
      }
      return count;
    }
  }

  /** Prefixes a key with a zero byte, so that it sorts before the reserved keys. */
  private static byte[] storedKey(byte[] key) {
    byte[] stored = new byte[1 + key.length];
    System.arraycopy(key, 0, stored, 1, key.length);
    return stored;
  }
}
