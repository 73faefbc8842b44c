package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.RecoveryResult;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.segment.LogRecovery;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.memtable.MemTable;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.version.ManifestState;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the writes that are in the log but not in tables into memtables. These memtables wait to
 * be flushed like any others. A store with a large log is therefore open as soon as the log has
 * been read. The log is kept until the flush.
 */
public final class Replay {
  private static final Logger LOG = LoggerFactory.getLogger(Replay.class);
  private static final String ADVICE =
      "; restore a backup, or save what is left with LsmStore.repair";

  private final MemTables memTables;
  private final long memTableBytes;
  private final BatchReader reader = new BatchReader();

  /** Oldest first. */
  private final List<MemTable> filled = new ArrayList<>();

  private MemTable filling;
  private long lastSequence;

  /**
   * Creates an empty replay.
   *
   * @param lastSequence the last sequence number in any table
   */
  public Replay(MemTables memTables, long memTableBytes, long lastSequence) {
    this.memTables = memTables;
    this.memTableBytes = memTableBytes;
    this.lastSequence = lastSequence;
    filling = memTables.create();
  }

  /**
   * Reads the log that a manifest needs, and fails unless they belong together.
   *
   * <p>A store accepts writes only after its manifest has named a segment whose file is durable,
   * and deletes that file only after the manifest has named a later one. If the file is missing,
   * then either the log or the manifest's last edits are lost. Continuing would delete the tables
   * that those edits added.
   */
  public void read(StoreDirectory directory, ManifestState manifest, RecoveryMode mode) {
    readForManifest(directory, manifest.logNumber(), manifest.logEnd(), mode, this::replayBatch);
  }

  /** Reads and checks the log as opening the store would, but keeps none of its writes. */
  static void verify(StoreDirectory directory, long logNumber, long logEnd) {
    readForManifest(
        directory, logNumber, logEnd, RecoveryMode.POINT_IN_TIME, (record, offset, length) -> {});
  }

  private static void readForManifest(
      StoreDirectory directory,
      long logNumber,
      long logEnd,
      RecoveryMode mode,
      RecordConsumer writes) {
    List<Long> segments = directory.numbers(FileKind.LOG);
    boolean hasNeverWritten = logNumber == 0;
    if (hasNeverWritten && segments.isEmpty()) {
      return;
    }
    long oldest = Math.max(1, logNumber);
    if (!segments.contains(oldest)) {
      throw new CorruptionException(
          directory.log(oldest) + " is missing, or the manifest has lost its last edits" + ADVICE);
    }
    long durable = Math.max(logEnd, LogPosition.startOf(oldest));
    if (readSegments(directory, oldest, durable, mode, writes).records() > 0 && hasNeverWritten) {
      throw new CorruptionException(
          "the log in "
              + directory
              + " does not belong to its manifest; restore a backup only into an empty directory");
    }
  }

  /**
   * Reads the log, starting with the given segment. The log must be intact up to the given
   * position.
   */
  public RecoveryResult read(
      StoreDirectory directory, long oldest, long durable, RecoveryMode mode) {
    return readSegments(directory, oldest, durable, mode, this::replayBatch);
  }

  private static RecoveryResult readSegments(
      StoreDirectory directory,
      long oldest,
      long durable,
      RecoveryMode mode,
      RecordConsumer writes) {
    RecoveryResult result;
    try {
      result = LogRecovery.replay(directory, oldest, durable, mode, writes);
    } catch (CorruptionException e) {
      throw new CorruptionException(e.getMessage() + ADVICE, e);
    }
    if (result.corruption() != null) {
      LOG.warn("{}; recovered {} writes from the log", result.corruption(), result.records());
    }
    return result;
  }

  private void replayBatch(byte[] record, int offset, int length) {
    reader.reset(record, offset, length);
    memTables.add(reader, filling);
    lastSequence = Math.max(lastSequence, reader.sequence());
    if (filling.bytes() >= memTableBytes) {
      filled.add(filling);
      filling = memTables.create();
    }
  }

  /** Returns the last sequence number found. */
  public long lastSequence() {
    return lastSequence;
  }

  /**
   * Returns the memtables, ready for the tree.
   *
   * @param nextLog the first log segment that contains nothing of them
   * @return newest first, empty if the log was empty
   */
  public List<FrozenMemTable> frozen(KeyComparator order, long nextLog) {
    if (!filling.isEmpty()) {
      filled.add(filling);
    }
    List<FrozenMemTable> frozen = new ArrayList<>();
    for (MemTable table : filled) {
      MemorySource source = new MemorySource(order, table, MemorySource.REPLAYED);
      frozen.add(0, new FrozenMemTable(source, lastSequence, nextLog));
    }
    return frozen;
  }
}
