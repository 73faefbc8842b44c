package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.entry.RangeTombstone;
import java.util.ArrayList;
import java.util.List;

/**
 * The range tombstones of a table. They are few, so they are read when the table is opened and stay
 * in memory.
 */
final class TombstoneBlock {
  private TombstoneBlock() {}

  static void write(List<RangeTombstone> tombstones, ByteSink out) {
    out.putVarint(tombstones.size());
    for (RangeTombstone tombstone : tombstones) {
      out.putLengthPrefixed(tombstone.from());
      out.putLengthPrefixed(tombstone.to());
      out.putVarint(tombstone.sequence());
    }
  }

  static List<RangeTombstone> read(ByteSource in) {
    int number = in.readCount();
    List<RangeTombstone> tombstones = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      tombstones.add(
          new RangeTombstone(in.readLengthPrefixed(), in.readLengthPrefixed(), in.readVarint()));
    }
    return List.copyOf(tombstones);
  }
}
