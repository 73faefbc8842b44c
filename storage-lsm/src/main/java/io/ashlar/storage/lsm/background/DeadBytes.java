package io.ashlar.storage.lsm.background;

import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.state.MemorySource;
import io.ashlar.storage.lsm.state.OpenTable;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.storage.lsm.table.SampledEntry;
import java.util.List;

/**
 * Estimates how many bytes of a store's tables are dead, for its statistics. It uses the results
 * that the last {@link GarbageSurvey} has left in the tables, and reads no file.
 *
 * <p>Unlike the survey, it measures the data that the application no longer needs, even if a
 * compaction could not drop it yet. It therefore counts entries that a snapshot still needs, and
 * those whose deletion has not been flushed. An entry that a memtable overwrites still counts as
 * live, because it stands in for the new value, which is not in a table yet.
 */
final class DeadBytes {
  private DeadBytes() {}

  /** Returns the estimate for a state that the caller has entered. */
  static long estimate(ReadState state, long nowMillis) {
    List<MemorySource> memTables = state.memTables().toList();
    KeyComparator order = state.tables.version.order();
    long bytes = 0;
    for (OpenTable table : state.tables.all()) {
      List<SampledEntry> sample = table.reader.sample();
      int deadEntries = 0;
      for (int i = 0; i < sample.size(); i++) {
        SampledEntry entry = sample.get(i);
        if (entry.isTombstone()
            || entry.expiryMillis() <= nowMillis
            || table.hiddenAt.get(i) != OpenTable.NOT_HIDDEN
            || isDeletedIn(memTables, entry.key(), order)) {
          deadEntries++;
        }
      }
      // A table without a sample has nothing but range tombstones.
      bytes +=
          sample.isEmpty()
              ? table.file.sizeBytes()
              : table.file.sizeBytes() * deadEntries / sample.size();
    }
    return bytes;
  }

  /** Returns whether the newest write of a key in the memtables, newest first, is a deletion. */
  private static boolean isDeletedIn(
      List<MemorySource> memTables, byte[] key, KeyComparator order) {
    for (MemorySource memTable : memTables) {
      int kind = memTable.newestKindOf(key, order);
      if (kind != MemorySource.NO_WRITE) {
        return kind == Trailer.DELETE;
      }
    }
    return false;
  }
}
