package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Disjoint ranges of keys. Ranges that overlap or touch are joined. Not thread-safe. */
final class RangeSet {
  /** The approximate heap memory of one range or buffered entry, apart from its keys and value. */
  static final int ELEMENT_BYTES = 96;

  private final NavigableMap<byte[], KeyRange> ranges = new TreeMap<>(Keys.ORDER);
  private long bytes;

  void add(KeyRange range) {
    if (range.isEmpty()) {
      return;
    }
    byte[] from = range.from();
    byte[] to = range.to();
    Map.Entry<byte[], KeyRange> floor;
    while ((floor = ranges.floorEntry(to)) != null && !Keys.isBelow(floor.getValue().to(), from)) {
      KeyRange joined = floor.getValue();
      ranges.remove(joined.from());
      bytes -= bytes(joined);
      from = Keys.isBelow(joined.from(), from) ? joined.from() : from;
      to = Keys.isBelow(to, joined.to()) ? joined.to() : to;
    }
    KeyRange union = new KeyRange(from, to);
    ranges.put(from, union);
    bytes += bytes(union);
  }

  static int bytes(KeyRange range) {
    return ELEMENT_BYTES + range.from().length + range.to().length;
  }

  /** Returns the range that contains a key, or null. */
  @Nullable KeyRange find(byte[] key) {
    Map.Entry<byte[], KeyRange> floor = ranges.floorEntry(key);
    return floor != null && floor.getValue().contains(key) ? floor.getValue() : null;
  }

  /** Returns the first range that begins at or above a key, or null. */
  @Nullable KeyRange firstFrom(byte[] key) {
    Map.Entry<byte[], KeyRange> ceiling = ranges.ceilingEntry(key);
    return ceiling == null ? null : ceiling.getValue();
  }

  /** Returns the last range that begins below a key, or null. */
  @Nullable KeyRange lastBelow(byte[] key) {
    Map.Entry<byte[], KeyRange> lower = ranges.lowerEntry(key);
    return lower == null ? null : lower.getValue();
  }

  /** Removes one key, which splits its range. */
  void remove(byte[] key) {
    KeyRange range = find(key);
    if (range != null) {
      ranges.remove(range.from());
      bytes -= bytes(range);
      add(new KeyRange(range.from(), key));
      add(new KeyRange(Keys.successor(key), range.to()));
    }
  }

  /** Replaces the ranges with one that covers them all. */
  void coarsen() {
    add(new KeyRange(ranges.firstKey(), ranges.lastEntry().getValue().to()));
  }

  Collection<KeyRange> ranges() {
    return ranges.values();
  }

  long bytes() {
    return bytes;
  }
}
