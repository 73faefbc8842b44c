package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;

/** Collects statistics while a table is written. Not thread-safe. */
final class TablePropertiesCollector {
  private static final byte[] NOTHING = {};

  private final KeyComparator order;
  private final String prefixRuleName;

  /** The span of the range tombstones, or empty if there are none. */
  private byte[] rangesFrom = NOTHING;

  private byte[] rangesTo = NOTHING;

  private long smallestSequence = Long.MAX_VALUE;
  private long largestSequence;
  private long entries;
  private long tombstones;
  private long rangeTombstones;
  private long keys;
  private long keyBytes;
  private long valueBytes;
  private long lastExpiryMillis = Long.MIN_VALUE;

  TablePropertiesCollector(TableOptions options) {
    order = options.order();
    prefixRuleName = options.prefixRule().name();
  }

  boolean hasEntries() {
    return entries > 0;
  }

  void countEntry(boolean newKey, int keyLength, long trailer, int valueLength, long expiryMillis) {
    entries++;
    if (newKey) {
      keys++;
    }
    if (Trailer.kind(trailer) == Trailer.DELETE) {
      tombstones++;
    }
    keyBytes += keyLength;
    valueBytes += valueLength;
    lastExpiryMillis = Math.max(lastExpiryMillis, expiryMillis);
    countSequence(Trailer.sequence(trailer));
  }

  void countRange(RangeTombstone range) {
    if (rangeTombstones == 0 || compare(range.from(), rangesFrom) < 0) {
      rangesFrom = range.from();
    }
    if (rangeTombstones == 0 || compare(range.to(), rangesTo) > 0) {
      rangesTo = range.to();
    }
    rangeTombstones++;
    countSequence(range.sequence());
  }

  private void countSequence(long sequence) {
    smallestSequence = Math.min(smallestSequence, sequence);
    largestSequence = Math.max(largestSequence, sequence);
  }

  private int compare(byte[] a, byte[] b) {
    return order.compare(a, 0, a.length, b, 0, b.length);
  }

  /** Returns the statistics, given the keys of the first and the last entry, if there are any. */
  TableProperties properties(byte[] firstKey, byte[] lastKey, long dataBytes) {
    boolean rangesBegin =
        rangeTombstones > 0 && (entries == 0 || compare(rangesFrom, firstKey) < 0);
    boolean rangesEnd = rangeTombstones > 0 && (entries == 0 || compare(rangesTo, lastKey) > 0);
    return new TableProperties(
        rangesBegin ? rangesFrom : firstKey,
        rangesEnd ? rangesTo : lastKey,
        rangesEnd,
        Math.min(smallestSequence, largestSequence),
        largestSequence,
        entries,
        tombstones,
        rangeTombstones,
        keys,
        keyBytes,
        valueBytes,
        dataBytes,
        lastExpiryMillis,
        order.name(),
        prefixRuleName);
  }
}
