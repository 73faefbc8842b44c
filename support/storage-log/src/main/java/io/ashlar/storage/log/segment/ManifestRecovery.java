package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.RecoveryResult;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import java.util.List;
import java.util.Map;

/**
 * Recovers a log from the segment that its {@link LogManifest} names, and changes the directory
 * only if the segments are consistent with the manifest.
 *
 * <p>The log of an earlier format is recovered as the standalone log that it is, and is then
 * converted in three steps. A crash between any two leaves a log that one of the formats opens:
 *
 * <ol>
 *   <li>The standalone recovery truncates the log, and a new segment continues it.
 *   <li>The manifest gets the new format, and names a segment that exists. The old one may name an
 *       empty segment that a standalone recovery has deleted.
 *   <li>The {@link ControlFile} is deleted.
 * </ol>
 */
final class ManifestRecovery {
  private static final RecoveryMode MODE = RecoveryMode.POINT_IN_TIME;

  private final StoreDirectory directory;
  private final LogManifest manifest;
  private final RecordConsumer consumer;

  /** The first segment that the next recovery needs. It need not exist. */
  private long oldest;

  /** The position up to which the recovered log is durable, or 0 if it has no valid segment. */
  private long end;

  private long nextSegment;

  /** The segment of the last record, or 0. */
  private long lastWithRecords;

  ManifestRecovery(StoreDirectory directory, LogManifest manifest, RecordConsumer consumer) {
    this.directory = directory;
    this.manifest = manifest;
    this.consumer = consumer;
    oldest = LogPosition.segment(manifest.start());
  }

  /** Passes the records to the consumer, and prepares a writable directory for the next segment. */
  RecoveryResult run() {
    // A store without a log is converted when it first gets one, so it has a control file only if
    // an earlier build has created its log.
    boolean isStandalone =
        manifest.isStandalone() && (manifest.start() != 0 || ControlFile.existsIn(directory));
    return isStandalone ? recoverStandalone() : recover();
  }

  private RecoveryResult recoverStandalone() {
    StandaloneRecovery recovery =
        new StandaloneRecovery(
            directory,
            new ControlFile(directory, MODE),
            manifest.start(),
            MODE,
            (position, bytes, offset, length) -> consumer.accept(bytes, offset, length));
    RecoveryResult result = recovery.run();
    Map.Entry<Long, Long> lastRecord = recovery.lastRecords().lastEntry();
    end = lastRecord == null ? 0 : lastRecord.getValue();
    nextSegment = Math.max(oldest, recovery.nextSegment());
    return result;
  }

  private RecoveryResult recover() {
    List<Long> numbers = directory.numbers(FileKind.LOG);
    long durable = 0;
    if (manifest.start() == 0) {
      oldest = numbers.isEmpty() ? 1 : numbers.getFirst();
    } else if (!numbers.contains(oldest) && !numbers.isEmpty() && numbers.getLast() > oldest) {
      throw new CorruptionException(
          directory.log(oldest)
              + " is missing: either it was deleted, or its records were released by a later"
              + " checkpoint than this one");
    } else {
      durable = Math.max(manifest.durable(), LogPosition.startOf(oldest));
    }
    LogRecovery recovery = new LogRecovery(directory, oldest, durable, MODE, this::take);
    RecoveryResult result = recovery.read();
    if (!directory.isReadOnly()) {
      prepareForWriting(recovery, numbers, LogPosition.segment(durable));
    }
    return result;
  }

  private void take(long position, byte[] bytes, int offset, int length) {
    lastWithRecords = LogPosition.segment(position);
    consumer.accept(bytes, offset, length);
  }

  /**
   * Deletes released segments, the torn tail, and a last segment that has no records and that the
   * manifest does not need, so that idle restarts leave nothing behind.
   */
  private void prepareForWriting(LogRecovery recovery, List<Long> numbers, long lastRequired) {
    long last = recovery.lastSegment();
    // Drop an empty segment only if it is the newest file. A later segment may record that this one
    // was durable, and a crash during the deletions could leave only the later one.
    if (last > Math.max(lastRequired, lastWithRecords) && last == numbers.getLast()) {
      recovery.dropLastSegment();
    }
    recovery.syncAndTruncate();
    for (long number : numbers) {
      if (number < oldest) {
        SegmentFiles.delete(directory.log(number));
      }
    }
    end = recovery.end();
    nextSegment = oldest;
    if (end == 0 && lastRequired > 0) {
      oldest++; // A power loss has taken its header, so no chain can begin there.
    }
  }

  /** Returns the lowest number that the next segment may have. */
  long nextSegment() {
    return nextSegment;
  }

  /** Makes the manifest describe the log that continues the recovered one. */
  void finish(SegmentedLog log) {
    long first =
        directory.numbers(FileKind.LOG).stream()
            .filter(number -> number >= oldest)
            .findFirst()
            .orElseThrow();
    manifest.raiseDurable(end);
    if (manifest.isStandalone() || first != LogPosition.segment(manifest.start())) {
      log.syncName(log.segment()); // The recovery has synced the older names.
      manifest.moveStart(LogPosition.startOf(first));
      log.release(first);
    }
    ControlFile.deleteFrom(directory);
  }
}
