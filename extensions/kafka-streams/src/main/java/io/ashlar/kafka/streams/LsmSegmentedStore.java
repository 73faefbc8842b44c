package io.ashlar.kafka.streams;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.spi.PrefixExtractor;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.Window;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.ProcessorContextUtils;
import org.apache.kafka.streams.processor.internals.metrics.TaskMetrics;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.internals.SegmentedBytesStore.KeySchema;
import org.apache.kafka.streams.state.internals.WithRetentionPeriod;
import org.jspecify.annotations.Nullable;

/**
 * The base of window and session stores, whose entries expire with the stream time.
 *
 * <p>Kafka divides time into <i>segments</i>, and gives each a RocksDB of its own, which it deletes
 * when the segment has expired. Here, all segments share one {@link LsmStore}: a stored key is the
 * start time of its segment followed by Kafka's binary key, and one range deletion drops old
 * segments. Scans return entries by segment and then by binary key. Kafka's record cache merges its
 * own entries with a scan, and relies on exactly that order.
 *
 * <p><b>Prefix filters.</b> A binary key ends with its times, so the prefix of a stored key is its
 * segment and the record's key. A scan of one key, as a join makes for each record, is one prefix
 * scan in each segment. The Bloom filters then exclude nearly all tables.
 *
 * <p>Kafka's tests expect three more things of a segmented store: it opens its files at the first
 * use, a scan begins at the first call of its iterator, and closing the store ends its scans.
 */
abstract class LsmSegmentedStore extends LsmStateStore implements WithRetentionPeriod {
  /** Holds the segment length with which the keys were written. */
  private static final byte[] SEGMENT_LENGTH_KEY = ReservedKey.SEGMENT_LENGTH.bytes();

  private static final StorageCodec<Long> TIMES = StorageCodec.longs();
  private static final byte[] FIRST_KEY = TIMES.encode(Long.MIN_VALUE);
  private static final ReadOptions ALL_DATA = ReadOptions.ofDefaults().to(ReservedKey.endOfData());

  /**
   * A scan of one key makes at most this many prefix scans. Kafka's default has three or four live
   * segments. With more, one scan that seeks from segment to segment is cheaper.
   */
  private static final int MAX_PREFIX_SCANS = 8;

  private final KeySchema schema;
  private final int suffixBytes;
  private final long retentionMillis;
  private final long segmentMillis;

  /** The greatest timestamp that was written since the store was opened. Queries read it, too. */
  private volatile long streamTime = -1;

  /** The segments that start before this time have been deleted. Used by the writer alone. */
  private long firstLiveSegment = Long.MIN_VALUE;

  /** The start of the last segment that had entries when the files were opened. */
  private volatile long lastRecoveredSegment;

  private @Nullable Sensor droppedRecords;

  /**
   * Creates a store.
   *
   * @param suffixBytes the number of bytes that follow the record's key in a binary key
   */
  LsmSegmentedStore(
      String name, KeySchema schema, int suffixBytes, long retentionMillis, long segmentMillis) {
    super(name);
    this.schema = schema;
    this.suffixBytes = suffixBytes;
    this.retentionMillis = retentionMillis;
    this.segmentMillis = segmentMillis;
  }

  /** Decodes one of Kafka's binary keys. */
  abstract Windowed<Bytes> decode(byte[] binaryKey);

  /** During a restore, Kafka skips the records of the changelog that are older than this period. */
  @Override
  public final long retentionPeriod() {
    return retentionMillis;
  }

  @Override
  final Path rocksDbDirectory(Path taskDirectory) {
    return taskDirectory.resolve(name());
  }

  @Override
  final void initialized(StateStoreContext storeContext) {
    streamTime = -1;
    firstLiveSegment = Long.MIN_VALUE;
    droppedRecords =
        TaskMetrics.droppedRecordsSensor(
            Thread.currentThread().getName(),
            storeContext.taskId().toString(),
            ProcessorContextUtils.metricsImpl(storeContext));
  }

  @Override
  final boolean endsIteratorsWhenClosed() {
    return true;
  }

  @Override
  final void configure(LsmOptionsBuilder options) {
    options.prefixExtractor(PrefixExtractor.withoutSuffix(suffixBytes));
  }

  @Override
  final void prepare(LsmStore files) {
    if (!Arrays.equals(files.get(SEGMENT_LENGTH_KEY), TIMES.encode(segmentMillis))) {
      moveToCurrentSegments(files);
    }
    try (LsmIterator entries = files.iterator(ALL_DATA)) {
      entries.seekToLast();
      lastRecoveredSegment = entries.isValid() ? segmentIn(entries.key()) : 0;
    }
  }

  /**
   * Rewrites the keys after the application has changed its retention, and with it the length of
   * the segments. After a crash, the store has a prefix of these batches. The old length is deleted
   * first, so the next run moves the remaining keys, whichever retention it has.
   */
  private void moveToCurrentSegments(LsmStore store) {
    WriteBatch batch = new WriteBatch().delete(SEGMENT_LENGTH_KEY);
    try (LsmIterator entries = store.iterator(ALL_DATA)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        byte[] old = entries.key();
        batch.delete(old).put(storedKey(Bytes.wrap(binaryKey(old))), entries.value());
        if (batch.sizeBytes() > MAX_BATCH_BYTES) {
          store.write(batch);
          batch.clear();
        }
      }
    }
    store.write(batch.put(SEGMENT_LENGTH_KEY, TIMES.encode(segmentMillis)));
  }

  @Override
  final void restore(Bytes key, byte @Nullable [] value, WriteBatch batch) {
    if (advanceStreamTime(key, batch)) {
      add(storedKey(key), value, batch);
    }
  }

  /** Sets a value, or deletes the key if the value is null. Drops a record that is too late. */
  final void writeEntry(Bytes binaryKey, byte @Nullable [] value) {
    WriteBatch batch = new WriteBatch();
    if (advanceStreamTime(binaryKey, batch)) {
      add(storedKey(binaryKey), value, batch);
      change(store -> store.write(batch));
    } else if (value != null) {
      Objects.requireNonNull(droppedRecords).record();
    }
  }

  /**
   * Advances the stream time to a key's timestamp. If segments expire as a result, their deletion
   * is added to the batch. Returns whether the key's own segment is live.
   */
  private boolean advanceStreamTime(Bytes binaryKey, WriteBatch batch) {
    long time = schema.segmentTimestamp(binaryKey);
    streamTime = Math.max(streamTime, time);

    long firstLive = segmentOf(Math.max(streamTime, retentionMillis) - retentionMillis);
    if (firstLive > firstLiveSegment) {
      batch.deleteRange(FIRST_KEY, TIMES.encode(firstLive));
      firstLiveSegment = firstLive;
    }
    return segmentOf(time) >= firstLive;
  }

  /** Returns the earliest time that has not expired. Its segment may still hold earlier ones. */
  final long firstLiveTime() {
    return streamTime - retentionMillis + 1;
  }

  final byte @Nullable [] readEntry(Bytes binaryKey) {
    byte[] value = read(storedKey(binaryKey));
    return schema.segmentTimestamp(binaryKey) < firstLiveTime() ? null : value;
  }

  /**
   * Scans the entries of a key, or of a range of keys.
   *
   * @param matches tests the times of an entry, because the range of binary keys can include more
   */
  final KeyValueIterator<Windowed<Bytes>, byte[]> scan(
      @Nullable Bytes keyFrom,
      @Nullable Bytes keyTo,
      TimeRange times,
      Predicate<Window> matches,
      Direction direction) {
    warnIfReversed(keyFrom, keyTo);
    long from = Math.max(0, times.from);
    long to = Math.max(0, times.to);
    boolean isOneKey = keyFrom != null && keyFrom.equals(keyTo);
    Bytes lower =
        isOneKey ? schema.lowerRangeFixedSize(keyFrom, from) : schema.lowerRange(keyFrom, from);
    Bytes upper = isOneKey ? schema.upperRangeFixedSize(keyTo, to) : schema.upperRange(keyTo, to);
    Predicate<Windowed<Bytes>> wanted =
        entry ->
            (keyFrom == null || entry.key().compareTo(keyFrom) >= 0)
                && (keyTo == null || entry.key().compareTo(keyTo) <= 0)
                && matches.test(entry.window());
    long firstSegment = segmentOf(from);
    long lastSegment = segmentOf(Math.min(times.last, Long.MAX_VALUE - 1));
    return scan(ranges -> {
      long lastUsed = Math.min(lastSegment, lastUsedSegment());
      long laterSegments = Math.floorDiv(lastUsed, segmentMillis) - firstSegment / segmentMillis;
      if (isOneKey && laterSegments < MAX_PREFIX_SCANS) {
        List<LsmIterator> sources = new ArrayList<>();
        for (int i = 0; i <= laterSegments; i++) {
          long segment = firstSegment + i * segmentMillis;
          sources.add(
              ranges.open(prefixScan(segment, Objects.requireNonNull(keyFrom), lower, upper)));
        }
        return new KeyScan(sources, wanted, direction);
      }
      ReadOptions bounds =
          ReadOptions.ofDefaults()
              .from(TIMES.encode(firstSegment))
              .to(TIMES.encode(lastSegment + 1));
      return new SegmentScan(ranges.open(bounds), firstSegment, lower, upper, wanted, direction);
    });
  }

  /** Selects the entries of one key in one segment, between two binary keys, both inclusive. */
  private static ReadOptions prefixScan(long segment, Bytes key, Bytes lower, Bytes upper) {
    byte[] last = concat(segment, upper.get());
    byte[] afterLast = Arrays.copyOf(last, last.length + 1);
    return ReadOptions.ofDefaults()
        .exactPrefix(concat(segment, key.get()))
        .from(concat(segment, lower.get()))
        .to(afterLast);
  }

  /**
   * The times of a scan.
   *
   * @param from the earliest segment timestamp, which is a window's start or a session's end
   * @param to the latest start of a window or a session
   * @param last the latest segment timestamp
   */
  record TimeRange(long from, long to, long last) {}

  /** Reads the prefix scans of one key, one segment after another. */
  private final class KeyScan implements Supplier<@Nullable KeyValue<Windowed<Bytes>, byte[]>> {
    /** The scans that have not ended, from the oldest segment to the newest. */
    private final Deque<LsmIterator> sources;

    private final Predicate<Windowed<Bytes>> wanted;
    private final Direction direction;

    KeyScan(List<LsmIterator> sources, Predicate<Windowed<Bytes>> wanted, Direction direction) {
      this.sources = new ArrayDeque<>(sources);
      this.wanted = wanted;
      this.direction = direction;
    }

    @Override
    public @Nullable KeyValue<Windowed<Bytes>, byte[]> get() {
      while (!sources.isEmpty()) {
        LsmIterator source =
            direction == Direction.FORWARD ? sources.getFirst() : sources.getLast();
        direction.advance(source);
        if (!source.isValid()) {
          sources.remove(source);
          continue;
        }
        Windowed<Bytes> entry = decode(binaryKey(source.key()));
        if (wanted.test(entry)) {
          return KeyValue.pair(entry, source.value());
        }
      }
      return null;
    }
  }

  /** Visits the same range of binary keys in one segment after another, and seeks over the rest. */
  private final class SegmentScan implements Supplier<@Nullable KeyValue<Windowed<Bytes>, byte[]>> {
    private final LsmIterator source;
    private final long firstSegment;
    private final byte[] lower;
    private final byte @Nullable [] upper;
    private final Predicate<Windowed<Bytes>> wanted;
    private final Direction direction;

    SegmentScan(
        LsmIterator source,
        long firstSegment,
        @Nullable Bytes lower,
        @Nullable Bytes upper,
        Predicate<Windowed<Bytes>> wanted,
        Direction direction) {
      this.source = source;
      this.firstSegment = firstSegment;
      this.lower = lower == null ? new byte[0] : lower.get();
      this.upper = upper == null ? null : upper.get();
      this.wanted = wanted;
      this.direction = direction;
    }

    @Override
    public @Nullable KeyValue<Windowed<Bytes>, byte[]> get() {
      if (direction == Direction.FORWARD && !source.isValid()) {
        source.seek(concat(firstSegment, lower));
      } else {
        direction.advance(source);
      }
      while (source.isValid()) {
        byte[] stored = source.key();
        long segment = segmentIn(stored);
        byte[] key = binaryKey(stored);
        boolean isBelow = Arrays.compareUnsigned(key, lower) < 0;
        boolean isAbove = upper != null && Arrays.compareUnsigned(key, upper) > 0;
        if (isAbove && direction == Direction.FORWARD && segment >= lastUsedSegment()) {
          break; // No later segment has entries, so a seek would find nothing.
        } else if (isBelow || isAbove) {
          skip(segment, isBelow, isAbove);
        } else {
          Windowed<Bytes> entry = decode(key);
          if (wanted.test(entry)) {
            return KeyValue.pair(entry, source.value());
          }
          direction.advance(source);
        }
      }
      return null;
    }

    /** Seeks to the range in this segment if it lies ahead, and otherwise leaves the segment. */
    private void skip(long segment, boolean isBelow, boolean isAbove) {
      if (direction == Direction.FORWARD) {
        // The last possible segment has no successor, and its scan ends at the iterator's bound.
        long next = segment + Math.min(segmentMillis, Long.MAX_VALUE - segment);
        source.seek(concat(isAbove ? next : segment, lower));
      } else if (isBelow || upper == null) {
        source.seekForPrev(TIMES.encode(segment));
      } else {
        source.seekForPrev(concat(segment, upper));
      }
    }
  }

  /** Returns the last segment that may have entries. The stream time advances before each write. */
  private long lastUsedSegment() {
    return Math.max(lastRecoveredSegment, segmentOf(streamTime));
  }

  private static long segmentIn(byte[] storedKey) {
    return TIMES.decode(Arrays.copyOf(storedKey, Long.BYTES));
  }

  private long segmentOf(long time) {
    return time / segmentMillis * segmentMillis;
  }

  private byte[] storedKey(Bytes binaryKey) {
    return concat(segmentOf(schema.segmentTimestamp(binaryKey)), binaryKey.get());
  }

  private static byte[] concat(long segment, byte[] binaryKey) {
    return ByteBuffer.allocate(Long.BYTES + binaryKey.length)
        .put(TIMES.encode(segment))
        .put(binaryKey)
        .array();
  }

  private static byte[] binaryKey(byte[] storedKey) {
    return Arrays.copyOfRange(storedKey, Long.BYTES, storedKey.length);
  }
}
