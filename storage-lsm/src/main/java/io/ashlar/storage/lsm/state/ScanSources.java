package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.table.ReadBuffer;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.version.EmptyCursor;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.LevelCursor;
import io.ashlar.storage.lsm.version.MergingCursor;
import io.ashlar.storage.lsm.version.RangeTombstones;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the sorted runs that an iterator merges, from newest to oldest. Used once. */
public final class ScanSources {
  private final ReadState state;
  private final KeyComparator order;
  private final ReadPurpose purpose;
  private final IteratorBuffers buffers;
  private final List<Cursor> cursors = new ArrayList<>();
  private final List<RangeTombstones> deletions = new ArrayList<>();

  /** Prepares a scan of a state that the caller has entered. */
  public ScanSources(ReadState state, ReadPurpose purpose, IteratorBuffers buffers) {
    this.state = state;
    this.purpose = purpose;
    this.buffers = buffers;
    order = state.tables.version.order();
  }

  /**
   * Returns a cursor over the state as of a sequence number. It leaves out the memtables and tables
   * whose entries are all newer.
   *
   * @param prefix null for all entries. Otherwise the cursor has all entries that the prefix scan
   *     needs, and an arbitrary part of the others
   */
  public MergingCursor merge(long snapshot, @Nullable PrefixScan prefix) {
    addMemTable(state.active, snapshot, prefix);
    for (FrozenMemTable table : state.frozen) {
      addMemTable(table.source(), snapshot, prefix);
    }
    for (OpenTable table : state.tables.level(0)) {
      addTable(table, snapshot, prefix);
    }
    for (int level : state.tables.sortedRuns) {
      addLevel(level, snapshot, prefix);
    }
    return new MergingCursor(order, cursors, deletions, snapshot);
  }

  private void addMemTable(MemorySource source, long snapshot, @Nullable PrefixScan prefix) {
    if (!source.isNewerThan(snapshot) && (prefix == null || prefix.needs(source))) {
      add(source.entries.cursor(), source.rangeTombstones());
    } else {
      skip(source.rangeTombstones());
    }
  }

  private void addTable(OpenTable table, long snapshot, @Nullable PrefixScan prefix) {
    if (table.file.smallestSequence() <= snapshot && (prefix == null || prefix.probe(table))) {
      add(table.reader.cursor(purpose, buffers.create()), table.rangeTombstones);
    } else {
      skip(table.rangeTombstones);
    }
  }

  private void addLevel(int level, long snapshot, @Nullable PrefixScan prefix) {
    TableSet tables = state.tables;
    List<FileMetadata> files =
        prefix == null ? tables.version.level(level) : prefix.probeLevel(tables, level);
    if (files.isEmpty()) {
      skip(tables.rangeTombstones(level));
      return;
    }
    ReadBuffer buffer = buffers.create();
    add(
        new LevelCursor(
            order,
            files,
            file ->
                file.smallestSequence() <= snapshot
                    ? tables.open(file).cursor(purpose, buffer)
                    : EmptyCursor.INSTANCE),
        tables.rangeTombstones(level));
  }

  /**
   * Leaves out the entries of a run. Its range tombstones still delete those of older runs. The
   * active memtable always remains the first source, even as an empty cursor, because {@link
   * MergingCursor#steppedOver} counts the entries of the first source.
   */
  private void skip(RangeTombstones tombstones) {
    if (!tombstones.isEmpty() || cursors.isEmpty()) {
      add(EmptyCursor.INSTANCE, tombstones);
    }
  }

  private void add(Cursor cursor, RangeTombstones tombstones) {
    cursors.add(cursor);
    deletions.add(tombstones);
  }
}
