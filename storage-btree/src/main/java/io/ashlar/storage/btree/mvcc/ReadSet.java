package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.PageTree;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The reads that a commit validates (Kung and Robinson, On Optimistic Methods for Concurrency
 * Control, 1981). Not thread-safe.
 *
 * <p>Validation compares the snapshot with the latest tree. If each read has the same result in
 * both, the transaction would have done the same at the moment of its commit, so the commit order
 * is a serial order. A read of a missing key and a scan are ranges, which covers phantoms. The
 * store keeps no history of writes for this, so a long transaction costs the others nothing.
 */
final class ReadSet {
  private static final Comparator<KeyRange> RANGE_ORDER =
      Comparator.comparing(KeyRange::from, Keys.ORDER).thenComparing(KeyRange::to, Keys.ORDER);

  private final long maxBytes;
  private final RangeSet ranges = new RangeSet();

  /** Results of reads, which need no snapshot to be validated. */
  private final Map<byte[], Optional<ByteBuffer>> values = new TreeMap<>(Keys.ORDER);

  private final Map<KeyRange, Long> counts = new TreeMap<>(RANGE_ORDER);
  private long resultBytes;

  /** A key for which two reads of this transaction had different results. */
  private byte @Nullable [] unrepeatable;

  ReadSet(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds a range of the snapshot. Too many ranges become one, which can only add conflicts. */
  void add(KeyRange range) {
    ranges.add(range);
    if (ranges.bytes() > maxBytes) {
      ranges.coarsen();
    }
  }

  /** Returns whether there is memory for another result. */
  boolean acceptsResults() {
    return resultBytes <= maxBytes;
  }

  void addValue(byte[] key, byte @Nullable [] value) {
    Optional<ByteBuffer> result = wrap(value == null ? null : value.clone());
    int bytes = RangeSet.ELEMENT_BYTES + key.length + (value == null ? 0 : value.length);
    added(key, values.putIfAbsent(key, result), result, bytes);
  }

  void addCount(KeyRange range, long count) {
    added(range.from(), counts.putIfAbsent(range, count), count, RangeSet.bytes(range));
  }

  private void added(byte[] key, @Nullable Object earlier, Object result, int bytes) {
    if (earlier == null) {
      resultBytes += bytes;
    } else if (!earlier.equals(result)) {
      unrepeatable = key;
    }
  }

  private static Optional<ByteBuffer> wrap(byte @Nullable [] value) {
    return Optional.ofNullable(value).map(ByteBuffer::wrap);
  }

  /** Returns a key whose read has another result in the latest tree, or null. */
  byte @Nullable [] firstConflict(PageTree snapshot, PageTree latest) {
    for (Map.Entry<byte[], Optional<ByteBuffer>> read : values.entrySet()) {
      if (!read.getValue().equals(wrap(latest.get(read.getKey())))) {
        return read.getKey();
      }
    }
    for (Map.Entry<KeyRange, Long> read : counts.entrySet()) {
      if (read.getValue() != latest.count(read.getKey())) {
        return read.getKey().from();
      }
    }
    if (!snapshot.equals(latest)) {
      for (KeyRange range : ranges.ranges()) {
        byte[] key = snapshot.firstDifference(latest, range);
        if (key != null) {
          return key;
        }
      }
    }
    return unrepeatable;
  }
}
