package io.ashlar.storage.lsm.background;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.storage.lsm.compaction.CompactionJob;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.state.FrozenMemTable;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.storage.lsm.state.SequencePublisher;
import io.ashlar.storage.lsm.state.Tree;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes all frozen memtables into one table of level 0, and then releases the log segments that
 * are no longer needed.
 *
 * <p><b>Transient errors.</b> If a flush cannot write its table, nothing changes: the writes are
 * still in memory and in the log. The reason may be a full disk, or a shortage of file descriptors
 * or memory. The flush is retried after a pause, with a new file. Until then the other memtables
 * accept further writes. Only operations that would have to wait for a flush fail.
 */
public final class Flushes implements Maintenance.Work {
  /** Receives the results of flushes. */
  public interface Listener {
    /**
     * Reports that a flush has written memtables of the given size into tables of the given size.
     */
    void flushed(long memoryBytes, long tableBytes);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Flushes.class);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Tree tree;
  private final CompactionJob job;
  private final SequencePublisher publication;
  private final SegmentedLog log;
  private final DiskReserve reserve;
  private final RetryDelay pause;
  private final WorkLog workLog;
  private final Listener listener;

  public Flushes(
      Tree tree,
      CompactionJob job,
      SequencePublisher publication,
      SegmentedLog log,
      LongSupplier nanoTime,
      DiskReserve reserve,
      WorkLog workLog,
      Listener listener) {
    this.tree = tree;
    this.job = job;
    this.publication = publication;
    this.log = log;
    this.reserve = reserve;
    pause = new RetryDelay("a flush", PAUSE_NANOS, nanoTime, reserve);
    this.workLog = workLog;
    this.listener = listener;
  }

  @Override
  public String name() {
    return "a flush";
  }

  @Override
  public Maintenance.@Nullable Job next() {
    return tree.frozen().isEmpty() || pause.isActive() ? null : this::flush;
  }

  /** Returns whether a flush has failed, and the next attempt is not due yet. */
  public boolean isPaused() {
    return pause.isActive();
  }

  /**
   * Returns a job that flushes the active memtable before it is full, or null during a pause.
   *
   * @param freeze freezes the active memtable if it can. If it fails, so does this flush
   */
  public Maintenance.@Nullable Job early(Runnable freeze) {
    if (pause.isActive()) {
      return null;
    }
    return cancelled -> {
      pause.end();
      try {
        freeze.run();
      } catch (StorageException | OutOfMemoryError e) {
        pause.begin(e);
        return;
      }
      if (!tree.frozen().isEmpty()) {
        flush(cancelled);
      }
    };
  }

  /** Ends the pause after a failed flush, so that the next one can begin immediately. */
  public void endPause() {
    pause.end();
  }

  /**
   * Makes a thread that waits for a flush give up if the last flush failed, because the wait could
   * then last indefinitely.
   *
   * @param done the condition that the thread waits for
   * @return the same condition, which throws an exception if it is false and the last flush failed
   */
  public BooleanSupplier unlessStuck(BooleanSupplier done) {
    return () -> {
      if (done.getAsBoolean()) {
        return true;
      }
      requireNotStuck();
      return false;
    };
  }

  /** Throws an exception if the last flush failed. */
  public void requireNotStuck() {
    StorageException error = pause.lastError();
    if (error != null) {
      throw new StorageException("cannot flush now: " + error.getMessage(), error);
    }
  }

  private void flush(BooleanSupplier cancelled) {
    long beginNanos = workLog.now();
    long earlierReleases = reserve.releases();
    pause.end();
    prepareLog();
    ReadState state = tree.enter(); // Retains the memtables even if the store is closed.
    try {
      List<FrozenMemTable> frozen = state.frozen;
      FrozenMemTable newest = frozen.get(0);
      publication.awaitVisible(newest.lastSequence());
      List<Cursor> cursors = frozen.stream().map(table -> table.source().entries.cursor()).toList();
      List<RangeTombstone> deletions =
          frozen.stream().flatMap(t -> t.source().entries.rangeTombstones().stream()).toList();
      VersionEdit edit;
      try {
        VersionEdit.Builder written = job.flush(cursors, deletions, cancelled);
        edit = written.logNumber(newest.nextLog()).lastSequence(newest.lastSequence()).build();
        tree.prepare(edit);
      } catch (StorageException | OutOfMemoryError e) {
        pause.begin(e, earlierReleases);
        return;
      }
      tree.install(edit, frozen);
      releaseLog(newest.nextLog());
      long memoryBytes = frozen.stream().mapToLong(table -> table.source().entries.bytes()).sum();
      long tableBytes =
          edit.added().stream().mapToLong(addition -> addition.file().sizeBytes()).sum();
      listener.flushed(memoryBytes, tableBytes);
      workLog.flushed(frozen.size(), memoryBytes, edit, beginNanos);
    } finally {
      state.leave();
    }
  }

  /**
   * Opens the next log segment in advance, so that it is ready when a writer needs it. Freezing the
   * memtable has just used up the previously prepared segment.
   */
  private void prepareLog() {
    try {
      log.prepare();
    } catch (StorageException e) {
      LOG.debug("cannot open the next log segment in advance", e); // The writer tries again.
    }
  }

  /** Releases the log segments whose writes are now in tables. A failure only wastes disk space. */
  private void releaseLog(long oldestNeeded) {
    try {
      log.release(oldestNeeded);
    } catch (StorageException e) {
      LOG.warn("cannot release old log segments", e);
    }
  }
}
