package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.PositionedRecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.RecoveryResult;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Recovers a standalone log: checks its segments against its {@link ControlFile} and the caller's
 * start position, and changes the directory only if the segments are consistent with both.
 */
final class StandaloneRecovery {
  private final StoreDirectory directory;
  private final ControlFile control;
  private final long from;
  private final RecoveryMode mode;
  private final PositionedRecordConsumer consumer;

  /** The end of the last record of each segment that has one. */
  private final NavigableMap<Long, Long> lastRecords = new TreeMap<>();

  /** Whether {@link #from} is known to be a position of this log. */
  private boolean isStartFound;

  private long nextSegment;

  StandaloneRecovery(
      StoreDirectory directory,
      ControlFile control,
      long from,
      RecoveryMode mode,
      PositionedRecordConsumer consumer) {
    this.directory = directory;
    this.control = control;
    this.from = from;
    this.mode = mode;
    this.consumer = consumer;
  }

  RecoveryResult run() {
    ReleasedRange released = control.released();
    List<Long> numbers = directory.numbers(FileKind.LOG);
    long last = numbers.isEmpty() ? 0 : numbers.getLast();
    long newest = LogPosition.segment(control.durable());
    long used = Math.max(control.used(), Math.max(last, newest));
    nextSegment = Math.max(released.below(), used + 1);
    if (from != 0) {
      released.requireKept(from);
    }
    isStartFound =
        mode == RecoveryMode.SKIP_CORRUPT
            || from < released.start()
            || (Positions.beginsSegment(from) && LogPosition.segment(from) <= nextSegment);
    LogRecovery recovery = new LogRecovery(directory, released.below(), 0, mode, this::take);
    RecoveryResult result = recovery.read();
    String corruption = result.corruption();
    if (numbers.stream().noneMatch(number -> number >= released.below())) {
      corruption = null; // The name of a segment that was never synced may be lost.
    }
    if (newest >= released.below()
        && control.durable() > recovery.end()
        && (corruption == null || mode != RecoveryMode.SKIP_CORRUPT)) {
      corruption =
          directory.log(newest)
              + " is missing or incomplete, and was durable up to byte "
              + LogPosition.offset(control.durable());
      if (mode != RecoveryMode.SKIP_CORRUPT) {
        throw new CorruptionException(
            corruption + "; restore it, or open the log with " + RecoveryMode.SKIP_CORRUPT);
      }
    }
    requireStart();
    if (!directory.isReadOnly()) {
      prepareForWriting(recovery, numbers);
    }
    return new RecoveryResult(result.records(), corruption);
  }

  private void take(long position, byte[] bytes, int offset, int length) {
    lastRecords.put(LogPosition.segment(position), position);
    if (position > from) {
      requireStart();
      consumer.accept(position, bytes, offset, length);
    } else if (position == from) {
      isStartFound = true;
    }
  }

  private void requireStart() {
    if (!isStartFound) {
      throw new IllegalArgumentException(
          "no record of the log in "
              + directory
              + " ends at "
              + LogPosition.describe(from)
              + ": the position belongs to another log, or its record was lost");
    }
  }

  /**
   * Deletes released segments, the torn tail, and a last segment without records, so that idle
   * restarts leave nothing behind. The number of that empty segment is not reused: a follower may
   * hold the position of a record that a power loss has removed from it.
   */
  private void prepareForWriting(LogRecovery recovery, List<Long> numbers) {
    long last = recovery.lastSegment();
    // Drop an empty segment only if it is the newest file. A later segment may record that this one
    // was durable, and a crash during the deletions could leave only the later one.
    boolean isNewest = last > 0 && last == numbers.getLast();
    if (isNewest && !lastRecords.containsKey(last) && mode != RecoveryMode.SKIP_CORRUPT) {
      recovery.dropLastSegment();
    }
    control.endAt(recovery.end(), nextSegment - 1);
    recovery.syncAndTruncate();
    if (!lastRecords.isEmpty() && mode != RecoveryMode.SKIP_CORRUPT) {
      control.raiseDurable(lastRecords.lastEntry().getValue()); // They have just been fsynced.
    }
    for (long number : numbers) {
      if (number < control.released().below()) {
        SegmentFiles.delete(directory.log(number));
      }
    }
  }

  /** Returns the end of the last record of each segment that has one. */
  NavigableMap<Long, Long> lastRecords() {
    return lastRecords;
  }

  /** Returns a number that no segment has had. */
  long nextSegment() {
    return nextSegment;
  }
}
