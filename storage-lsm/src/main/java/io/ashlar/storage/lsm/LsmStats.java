package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Timing;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A store's state at one moment, and its activity since it was opened.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param levels the tree's levels from top to bottom, including empty ones
 * @param memTables the number of memtables, including the active one
 * @param memTableBytes the memory used by memtables
 * @param indexBytes the memory used by open tables outside the cache, mainly for the top levels of
 *     their indexes
 * @param iteratorBytes the memory used by iterators: data read ahead, outdated data retained for
 *     them, such as flushed memtables, and the runs of deleted keys that they remember
 * @param cacheBytes the memory used by cached data, indexes and filters. Like all statistics about
 *     the cache, it covers all stores that share a {@link MemoryBudget}
 * @param cacheCapacityBytes the maximum memory for cached blocks
 * @param cacheHits the number of data blocks and single entries found in the cache
 * @param cacheMisses the number of data blocks that had to be read
 * @param filterNegatives the number of tables that lookups and prefix scans skipped because a Bloom
 *     filter excluded the key or the prefix
 * @param filterFalsePositives the number of tables that lookups searched although they did not
 *     contain the key. With filters, these are their false positives
 * @param writtenBytes the size of the keys and values written by users, plus a few bytes for each
 * @param tableBytesByReason the number of bytes written by flushes and compactions, by their
 *     reason, such as {@code flush}, {@code level_size} or {@code dead_data}. Every reason has an
 *     entry. The operations guide explains them, and any release may change them
 * @param deadBytes an estimate of the tables' bytes that are overwritten, deleted or expired,
 *     including tombstones and the entries that only snapshots still need. It comes from a sample
 *     of up to 16 entries of each table, so it is coarse if there are only a few tables
 * @param debtBytes the number of bytes waiting to be compacted
 * @param backgroundTasks the number of tasks that flush, compact or look for such work, or 0 if the
 *     store is idle
 * @param delayedWrites the number of writes that had to wait for flushes and compactions
 * @param delayedNanos the total time that they waited
 * @param snapshots the number of open snapshots
 * @param corruption a description of each corrupted table found by a compaction. Compactions skip
 *     such tables. The command-line tool's {@code repair} recovers their intact entries
 * @param isWritable false if the store is read-only, because it was opened that way or has failed
 * @param flushTiming the flushes that have succeeded
 * @param compactionTiming the compactions that have succeeded, including those that only move or
 *     drop tables
 * @param fsyncTiming the fsyncs of the log, each of which may serve several writes
 */
public record LsmStats(
    List<Level> levels,
    int memTables,
    long memTableBytes,
    long indexBytes,
    long iteratorBytes,
    long cacheBytes,
    long cacheCapacityBytes,
    long cacheHits,
    long cacheMisses,
    long filterNegatives,
    long filterFalsePositives,
    long writtenBytes,
    Map<String, Long> tableBytesByReason,
    long deadBytes,
    long debtBytes,
    int backgroundTasks,
    long delayedWrites,
    long delayedNanos,
    int snapshots,
    List<String> corruption,
    boolean isWritable,
    Timing flushTiming,
    Timing compactionTiming,
    Timing fsyncTiming) {

  /** The result if no sampled entry is live, which would otherwise be infinite. */
  private static final double MAX_SPACE_AMPLIFICATION = 100;

  /**
   * One level of the tree.
   *
   * @param tables the number of tables
   * @param bytes their total size
   * @param entries the number of entries, including old versions and tombstones
   * @param tombstones the number of tombstones among them
   */
  public record Level(int tables, long bytes, long entries, long tombstones) {}

  /** Creates the statistics, with copies of the collections. */
  public LsmStats {
    levels = List.copyOf(levels);
    tableBytesByReason = Collections.unmodifiableMap(new LinkedHashMap<>(tableBytesByReason));
    corruption = List.copyOf(corruption);
  }

  /**
   * Returns the total size of all tables.
   *
   * @return bytes on disk, excluding the log
   */
  public long tableBytes() {
    return levels.stream().mapToLong(Level::bytes).sum();
  }

  /** {@return the number of bytes written by flushes and compactions, for all reasons together} */
  public long tableBytesWritten() {
    return tableBytesByReason.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns how many bytes are written to tables for each byte written by users.
   *
   * @return the ratio, or 0 before the first write
   */
  public double writeAmplification() {
    return writtenBytes == 0 ? 0 : (double) tableBytesWritten() / writtenBytes;
  }

  /**
   * Returns the number of sorted runs that a lookup may have to search, ignoring Bloom filters.
   *
   * @return the number of memtables, tables in level 0 and other non-empty levels
   */
  public int readAmplification() {
    int places = memTables + levels.get(0).tables();
    for (Level level : levels.subList(1, levels.size())) {
      places += level.tables() > 0 ? 1 : 0;
    }
    return places;
  }

  /**
   * {@return an estimate of the ratio of the tables' size to the size of their live data, from 1 to
   * 100} It is calculated from {@link #deadBytes}.
   */
  public double spaceAmplification() {
    long tableBytes = tableBytes();
    if (tableBytes == 0) {
      return 1;
    }
    return Math.min((double) tableBytes / (tableBytes - deadBytes), MAX_SPACE_AMPLIFICATION);
  }
}
