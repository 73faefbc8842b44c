package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.version.FileMetadata;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the output of a merge into tables of similar size.
 *
 * <p>A table ends only between two keys, never between two versions of the same key. Range
 * tombstones are split at the same places: each table receives the part between its own first key
 * and the first key of the next table. The tables of a level therefore stay disjoint, and each can
 * be compacted on its own, with everything that concerns its keys. Not thread-safe.
 */
final class OutputTables implements CompactionMerge.Output {
  /** The number of bytes written between two calls of the limiter. */
  private static final long LIMITER_STEP_BYTES = 64 << 10;

  private final KeyComparator order;
  private final TableAccess tables;
  private final List<RangeTombstone> deletions;
  private final Target target;
  private final LongConsumer limiter;
  private final List<FileMetadata> finished = new ArrayList<>();

  /**
   * The destination of the tables.
   *
   * @param level the level of the tree
   * @param isBottommost whether it is the bottommost level
   * @param fileBytes the size at which a new table is begun
   * @param cut null, or the key from which all entries go into one table of another level
   * @param levelAfterCut that level
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Target(
      int level, boolean isBottommost, long fileBytes, byte @Nullable [] cut, int levelAfterCut) {}

  private boolean isAfterCut;

  private @Nullable TableOutput table;

  /**
   * The first key that belongs to the current table, or null if the table begins with the smallest
   * key.
   */
  private byte @Nullable [] from;

  private long reportedBytes;

  /**
   * Creates the output. Tables are created only when there is something to write.
   *
   * @param deletions the range tombstones, in any order
   * @param target the destination of the tables
   * @param limiter receives the number of bytes written since its last call, and may block
   */
  OutputTables(
      KeyComparator order,
      TableAccess tables,
      List<RangeTombstone> deletions,
      Target target,
      LongConsumer limiter) {
    this.order = order;
    this.tables = tables;
    this.deletions = deletions;
    this.target = target;
    this.limiter = limiter;
  }

  @Override
  public EntrySink startKey(byte[] key, int offset, int length) {
    byte[] cut = target.cut;
    if (cut != null && order.compare(key, offset, length, cut, 0, cut.length) >= 0) {
      endAtCut();
    }
    if (table == null) {
      return table();
    }
    long bytes = table.estimatedBytes();
    if (bytes >= target.fileBytes() && !isAfterCut) {
      byte[] next = Arrays.copyOfRange(key, offset, offset + length);
      endTable(next);
      from = next;
    } else if (bytes - reportedBytes >= LIMITER_STEP_BYTES) {
      limiter.accept(bytes - reportedBytes);
      reportedBytes = bytes;
    }
    return table();
  }

  private void endAtCut() {
    if (target.cut != null && !isAfterCut) {
      endTable(target.cut);
      from = target.cut;
      isAfterCut = true;
    }
  }

  int levelOf(FileMetadata file) {
    return target.cut == null || isLess(file.smallest(), target.cut)
        ? target.level
        : target.levelAfterCut;
  }

  private TableOutput table() {
    if (table == null) {
      table = tables.create(target.isBottommost());
      reportedBytes = 0;
    }
    return table;
  }

  /** Ends the current table before a key, or after all keys if the key is null. */
  private void endTable(byte @Nullable [] to) {
    for (RangeTombstone deletion : deletions) {
      byte[] start = from == null ? deletion.from() : later(from, deletion.from());
      byte[] end = to == null || isLess(deletion.to(), to) ? deletion.to() : to;
      if (isLess(start, end)) {
        table().addRangeTombstone(new RangeTombstone(start, end, deletion.sequence()));
      }
    }
    if (table != null) {
      FileMetadata file = table.finish();
      finished.add(file);
      table = null;
      limiter.accept(Math.max(0, file.sizeBytes() - reportedBytes));
    }
  }

  private byte[] later(byte[] a, byte[] b) {
    return isLess(a, b) ? b : a;
  }

  private boolean isLess(byte[] a, byte[] b) {
    return order.compare(a, 0, a.length, b, 0, b.length) < 0;
  }

  /** Finishes the last table and returns all tables. */
  List<FileMetadata> finish() {
    endAtCut();
    endTable(null);
    return finished;
  }

  /** Deletes all tables written so far. */
  void discard() {
    if (table != null) {
      table.close();
    }
    tables.discard(finished);
  }
}
