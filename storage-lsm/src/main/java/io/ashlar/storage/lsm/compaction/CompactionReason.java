package io.ashlar.storage.lsm.compaction;

import java.util.Locale;

/**
 * Why the store writes, moves or drops tables. Logs, statistics and metrics show the {@link
 * #label}, and {@code docs/operations.md} explains each one to operators.
 */
public enum CompactionReason {
  /** Memtables are written to level 0. */
  FLUSH,

  /** Level 0 has so many files that lookups would become slow. */
  LEVEL0_FILES,

  /** Level 0 has far too many files, and the tables below them are busy or corrupted. */
  LEVEL0_BLOCKED,

  /** A level exceeds its target size. */
  LEVEL_SIZE,

  /** Adjacent files are together smaller than one usual flush. */
  SMALL_FILES,

  /** A level has many files that are far too small for it. */
  FILE_COUNT,

  /** Size-tiered compaction has collected enough runs of similar size. */
  SIMILAR_RUNS,

  /** In size-tiered compaction, the newer runs are much larger than the oldest one. */
  SIZE_RATIO,

  /** Everything in some tables is deleted or expired. */
  OBSOLETE_TABLES,

  /** Too much of the store is overwritten, deleted or expired. */
  DEAD_DATA,

  /** A table keeps many range tombstones on the heap that no reader needs. */
  RANGE_TOMBSTONES,

  /** The store is idle, and moves its upper levels down. */
  IDLE,

  /** The application has requested it. */
  MANUAL,

  /** The application has requested it, and the disk has space for only a few tables at a time. */
  FULL_DISK;

  private final String label = name().toLowerCase(Locale.ROOT);

  /** Returns the name in lower case, such as "dead_data". */
  public String label() {
    return label;
  }
}
