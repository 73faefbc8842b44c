package io.ashlar.kafka.streams;

import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.WindowStoreIterator;
import org.apache.kafka.streams.state.internals.WindowKeySchema;
import org.jspecify.annotations.Nullable;

/** A window store. A binary key consists of the key, the window's start and a sequence number. */
class LsmWindowStore extends LsmSegmentedStore implements WindowStore<Bytes, byte[]> {
  /** Makes Kafka store the timestamp of each record in its value. */
  static final class Timestamped extends LsmWindowStore implements TimestampedBytesStore {
    Timestamped(WindowBytesStoreSupplier settings) {
      super(settings);
    }
  }

  /** Makes Kafka store the headers and the timestamp of each record in its value. */
  static final class WithHeaders extends LsmWindowStore
      implements TimestampedBytesStore, HeadersBytesStore {
    WithHeaders(WindowBytesStoreSupplier settings) {
      super(settings);
    }
  }

  private final long windowSize;
  private final boolean retainsDuplicates;

  /** Distinguishes duplicates. It advances like the number in Kafka's changelog keys. */
  private volatile int sequence;

  LsmWindowStore(WindowBytesStoreSupplier settings) {
    super(
        settings.name(),
        new WindowKeySchema(),
        Long.BYTES + Integer.BYTES,
        settings.retentionPeriod(),
        settings.segmentIntervalMs());
    // A join of equal timestamps has windows of no length, which Kafka's Window class rejects.
    windowSize = Math.max(1, settings.windowSize());
    retainsDuplicates = settings.retainDuplicates();
  }

  @Override
  Windowed<Bytes> decode(byte[] binaryKey) {
    return WindowKeySchema.fromStoreBytesKey(binaryKey, windowSize);
  }

  @Override
  public void put(Bytes key, byte @Nullable [] value, long windowStart) {
    if (retainsDuplicates) {
      if (value == null) {
        return; // As in Kafka's stores, duplicates cannot be deleted.
      }
      sequence = (sequence + 1) & Integer.MAX_VALUE;
    }
    writeEntry(WindowKeySchema.toStoreKeyBinary(key, windowStart, sequence), value);
  }

  @Override
  public byte @Nullable [] fetch(Bytes key, long windowStart) {
    return readEntry(WindowKeySchema.toStoreKeyBinary(key, windowStart, sequence));
  }

  @Override
  public WindowStoreIterator<byte[]> fetch(Bytes key, long timeFrom, long timeTo) {
    return new ByStartTime(fetch(Objects.requireNonNull(key, "key"), key, timeFrom, timeTo));
  }

  @Override
  public WindowStoreIterator<byte[]> backwardFetch(Bytes key, long timeFrom, long timeTo) {
    return new ByStartTime(
        backwardFetch(Objects.requireNonNull(key, "key"), key, timeFrom, timeTo));
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(
      @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long timeFrom, long timeTo) {
    return find(keyFrom, keyTo, timeFrom, timeTo, Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(
      @Nullable Bytes keyFrom, @Nullable Bytes keyTo, long timeFrom, long timeTo) {
    return find(keyFrom, keyTo, timeFrom, timeTo, Direction.BACKWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> fetchAll(long timeFrom, long timeTo) {
    return find(null, null, timeFrom, timeTo, Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetchAll(long timeFrom, long timeTo) {
    return find(null, null, timeFrom, timeTo, Direction.BACKWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> all() {
    return find(null, null, 0, Long.MAX_VALUE, Direction.FORWARD);
  }

  @Override
  public KeyValueIterator<Windowed<Bytes>, byte[]> backwardAll() {
    return find(null, null, 0, Long.MAX_VALUE, Direction.BACKWARD);
  }

  private KeyValueIterator<Windowed<Bytes>, byte[]> find(
      @Nullable Bytes keyFrom,
      @Nullable Bytes keyTo,
      long timeFrom,
      long timeTo,
      Direction direction) {
    long from = Math.max(timeFrom, firstLiveTime());
    return scan(
        keyFrom,
        keyTo,
        new TimeRange(from, timeTo, timeTo),
        window -> window.start() >= from && window.start() <= timeTo,
        direction);
  }

  /** The windows of one key. */
  private record ByStartTime(KeyValueIterator<Windowed<Bytes>, byte[]> windows)
      implements WindowStoreIterator<byte[]> {
    @Override
    public boolean hasNext() {
      return windows.hasNext();
    }

    @Override
    public KeyValue<Long, byte[]> next() {
      KeyValue<Windowed<Bytes>, byte[]> entry = windows.next();
      return KeyValue.pair(entry.key.window().start(), entry.value);
    }

    @Override
    public Long peekNextKey() {
      return windows.peekNextKey().window().start();
    }

    @Override
    public void close() {
      windows.close();
    }
  }
}
