package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.version.FileMetadata;
import java.util.List;

/** Gives compactions access to the tables of a store. Thread-safe. */
public interface TableAccess {
  /** Opens the tables for reading by one compaction. */
  TableInput read();

  /** Returns the range tombstones of a table. */
  List<RangeTombstone> rangeTombstones(FileMetadata file);

  /**
   * Creates a new table.
   *
   * @param isBottommost whether it is for the bottommost level, which has most of the tables
   */
  TableOutput create(boolean isBottommost);

  /** Deletes finished tables that will not become part of the store. */
  void discard(List<FileMetadata> files);
}
