package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.LevelCursor;
import io.ashlar.storage.lsm.version.MergingCursor;
import io.ashlar.storage.lsm.version.RangeTombstones;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes new tables, either from memtables or from the tables of a plan. The caller makes the
 * returned edit durable. Until then the store is unchanged, and a failure leaves no files behind.
 * Thread-safe: flushes and compactions of disjoint files may run concurrently.
 *
 * <p><b>Snapshots are read last.</b> The input files are chosen first, and the list of snapshots is
 * read afterwards. This class reads the list itself, so that no caller can reverse the order. A
 * snapshot taken later sees at least everything in the input files, so the newest version of each
 * key, which is always kept, is the right one for it. If the list were read first, a snapshot could
 * be taken before the files are chosen. A newer write in those files could then replace the version
 * that this snapshot sees.
 */
public final class CompactionJob {
  private final KeyComparator order;
  private final TableAccess tables;
  private final Supplier<long[]> snapshots;
  private final LongSupplier clockMillis;
  private final @Nullable MergeOperator operator;
  private final ObjLongConsumer<CompactionReason> limiter;

  /**
   * Creates a job runner for a store's flushes and compactions.
   *
   * @param order the store's comparator
   * @param tables reads and writes the store's tables
   * @param snapshots returns the sequence numbers of open snapshots, ascending. A snapshot must
   *     read its number and enter this list in one atomic step
   * @param clockMillis the time that determines when values expire, in milliseconds since 1970
   * @param operator folds operands, or null if the store has no merge operator
   * @param limiter regularly receives the number of bytes written, and why. It may block to slow
   *     down writing
   */
  public CompactionJob(
      KeyComparator order,
      TableAccess tables,
      Supplier<long[]> snapshots,
      LongSupplier clockMillis,
      @Nullable MergeOperator operator,
      ObjLongConsumer<CompactionReason> limiter) {
    this.order = order;
    this.tables = tables;
    this.snapshots = snapshots;
    this.clockMillis = clockMillis;
    this.operator = operator;
    this.limiter = limiter;
  }

  /**
   * Writes memtables to level 0.
   *
   * @param memtables cursors over the memtables, newest first
   * @param deletions all their range tombstones
   * @param cancelled polled regularly to find out whether to stop
   * @return an edit that adds the new tables, if any
   * @throws CancellationException if the flush was cancelled
   */
  public VersionEdit.Builder flush(
      List<? extends Cursor> memtables, List<RangeTombstone> deletions, BooleanSupplier cancelled) {
    long nowMillis = clockMillis.getAsLong();
    CompactionMerge.Rules rules =
        new CompactionMerge.Rules(
            snapshots.get(), OlderEntries.everywhere(order), nowMillis, operator);
    OutputTables.Target target =
        new OutputTables.Target(
            /* level= */ 0,
            /* isBottommost= */ false,
            CompactionPlan.UNLIMITED_FILE_BYTES,
            /* cut= */ null,
            /* levelAfterCut= */ 0);
    return write(
        CompactionReason.FLUSH,
        VersionEdit.builder(),
        memtables,
        deletions,
        rules,
        target,
        cancelled);
  }

  /**
   * Executes a plan.
   *
   * @param version the version for which the plan was made
   * @param plan the plan
   * @param cancelled polled regularly to find out whether to stop
   * @return the edit that replaces the old files with the new ones
   * @throws CancellationException if the compaction was cancelled
   */
  public VersionEdit.Builder compact(
      Version version, CompactionPlan plan, BooleanSupplier cancelled) {
    if (plan.action() != CompactionPlan.Action.MERGE) {
      return plan.edit();
    }
    List<RangeTombstone> deletions = new ArrayList<>();
    for (FileMetadata file : plan.files()) {
      if (file.rangeTombstones() > 0) {
        deletions.addAll(tables.rangeTombstones(file));
      }
    }
    CompactionMerge.Rules rules =
        new CompactionMerge.Rules(
            snapshots.get(),
            OlderEntries.outside(plan, version),
            clockMillis.getAsLong(),
            operator);
    int level = plan.outputLevel();
    boolean isBottommost = level == version.bottommostLevel();
    OutputTables.Target target =
        new OutputTables.Target(
            level, isBottommost, plan.targetFileBytes(), plan.cut(), plan.inputs().get(0).level());
    try (TableInput input = tables.read()) {
      List<Cursor> cursors = cursors(input, plan, deletions, rules);
      return write(plan.reason(), plan.edit(), cursors, deletions, rules, target, cancelled);
    }
  }

  /**
   * Opens the input files. A file that is completely covered by a range tombstone is dropped
   * without being read.
   */
  private List<Cursor> cursors(
      TableInput input,
      CompactionPlan plan,
      List<RangeTombstone> deletions,
      CompactionMerge.Rules rules) {
    RangeTombstones deleted = RangeTombstones.of(order, deletions);
    List<Cursor> cursors = new ArrayList<>();
    for (SortedRun run : plan.inputs()) {
      List<FileMetadata> files =
          run.files().stream()
              .filter(file ->
                  deleted.newestCoveringAll(file.keys()) <= file.largestSequence()
                      || rules.isSeenBySnapshot(file.smallestSequence()))
              .toList();
      Function<FileMetadata, Cursor> opener = input.run();
      cursors.add(
          files.size() == 1 ? opener.apply(files.get(0)) : new LevelCursor(order, files, opener));
    }
    return cursors;
  }

  private VersionEdit.Builder write(
      CompactionReason reason,
      VersionEdit.Builder edit,
      List<? extends Cursor> sources,
      List<RangeTombstone> deletions,
      CompactionMerge.Rules rules,
      OutputTables.Target target,
      BooleanSupplier cancelled) {
    RangeTombstones deleted = RangeTombstones.of(order, deletions);
    List<RangeTombstone> remaining = CompactionMerge.remainingDeletions(deleted, rules);
    OutputTables output =
        new OutputTables(order, tables, remaining, target, bytes -> limiter.accept(reason, bytes));
    try {
      new CompactionMerge(order, deleted, rules, output)
          .run(new MergingCursor(order, sources), cancelled);
      output.finish().forEach(file -> edit.added(output.levelOf(file), file));
      return edit;
    } catch (RuntimeException | Error e) {
      discard(output, e);
      throw e;
    }
  }

  private static void discard(OutputTables output, Throwable reason) {
    try {
      output.discard();
    } catch (RuntimeException e) {
      reason.addSuppressed(e);
    }
  }
}
