package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.PositionedRecordConsumer;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.RecoveryResult;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.TextFiles;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import io.ashlar.storage.log.record.LogLayout;
import io.ashlar.storage.log.record.RecordReader;
import io.ashlar.storage.log.record.SegmentHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log back after its store was closed or killed, or after a power loss.
 *
 * <p>Recovery reads the segments in order, each up to its first invalid position. It accepts the
 * next segment only if that segment's header says that it continues from exactly this position.
 * Where the chain ends, recovery examines all later fragments, each of which records how much of
 * the log was durable when it was written. If the invalid position was already durable, a crash
 * cannot explain it, so acknowledged records have been corrupted. Otherwise the log has a <em>torn
 * tail</em>: writes that had only partly reached the disk at the time of the crash. {@link
 * RecoveryMode} decides how each case is handled.
 *
 * <p>The caller will rely on the recovered records. If only the process was killed, however, they
 * may have been read from the operating system's cache, and the next power loss could still destroy
 * them. Therefore {@link #replay} makes the records durable before it returns. It also truncates
 * the torn tail and deletes the segments after it, which would otherwise appear to continue the log
 * from where it is resumed.
 */
public final class LogRecovery {
  private final StoreDirectory directory;
  private final long oldest;
  private final long durable;
  private final RecoveryMode mode;
  private final PositionedRecordConsumer consumer;

  /** The existing segments, ascending. */
  private final List<Long> numbers;

  private long records;

  /** The number of segments that recovery has accepted, counted from the oldest one. */
  private int replayed;

  /** The end of the last valid record. */
  private long end;

  /** The end of the second-to-last accepted segment. */
  private long previousEnd;

  /** The position up to which the log was durable, according to the accepted segments. */
  private long knownDurable;

  LogRecovery(
      StoreDirectory directory,
      long oldest,
      long durable,
      RecoveryMode mode,
      PositionedRecordConsumer consumer) {
    this.directory = directory;
    this.oldest = oldest;
    this.durable = durable;
    this.mode = mode;
    this.consumer = consumer;
    numbers = directory.numbers(FileKind.LOG).stream().filter(number -> number >= oldest).toList();
  }

  /**
   * Reads all records of an embedded log that are still needed.
   *
   * @param directory the log's directory. If it is locked, the log is made durable and its torn
   *     tail removed before this method returns. A read-only directory is left unchanged
   * @param oldest the first segment still needed: the last argument of {@link SegmentedLog#release}
   * @param durable the position up to which the log is known to have been durable, or 0 if unknown.
   *     The {@linkplain LogPosition#startOf start} of the oldest segment means that at least its
   *     file must exist. That file is then kept even if it has no header, so a caller that receives
   *     no record must release it before appending
   * @param mode how to handle corruption
   * @param consumer receives the records. If it throws, the recovery ends with that exception
   * @return the number of records, and a description of any data that was dropped
   * @throws CorruptionException if the log has corruption that the mode does not tolerate. By then
   *     the consumer has received the records before the corruption
   * @throws StorageException if a file cannot be read or was written by a newer version
   */
  public static RecoveryResult replay(
      StoreDirectory directory,
      long oldest,
      long durable,
      RecoveryMode mode,
      RecordConsumer consumer) {
    LogRecovery recovery =
        new LogRecovery(
            directory,
            oldest,
            durable,
            mode,
            (position, bytes, offset, length) -> consumer.accept(bytes, offset, length));
    RecoveryResult result = recovery.read();
    if ((mode != RecoveryMode.SKIP_CORRUPT || result.corruption() == null)
        && !directory.isReadOnly()) {
      recovery.syncAndTruncate();
    }
    return result;
  }

  /** Returns whether a directory has a segment with a valid header, which only a log writes. */
  public static boolean hasValidHeader(StoreDirectory directory) {
    for (long number : directory.numbers(FileKind.LOG)) {
      try (ReadableFile file = ReadableFile.open(directory.log(number))) {
        if (new RecordReader(file, number).header() != null) {
          return true;
        }
      }
    }
    return false;
  }

  /** Passes the records to the consumer, and changes no file. */
  RecoveryResult read() {
    return mode == RecoveryMode.SKIP_CORRUPT ? salvage() : replay(consumer);
  }

  /** Returns the number of the last accepted segment, or 0 if there is none. */
  long lastSegment() {
    return replayed == 0 ? 0 : numbers.get(replayed - 1);
  }

  /**
   * Returns the end of the valid records, or 0 if there is no valid segment or the log is corrupt.
   */
  long end() {
    return replayed == 0 ? 0 : end;
  }

  /** Marks the last segment, which has no records, for removal by {@link #syncAndTruncate}. */
  void dropLastSegment() {
    replayed--;
    end = previousEnd;
  }

  private boolean mustOldestExist() {
    return durable == LogPosition.startOf(oldest);
  }

  private RecoveryResult replay(PositionedRecordConsumer receiver) {
    if (mustOldestExist() && !numbers.contains(oldest)) {
      throw new CorruptionException(directory.log(oldest) + " is missing, and was durable");
    }
    long previous = 0;
    end = Positions.of(oldest, 0);
    boolean clean = true;
    for (long number : numbers) {
      try (ReadableFile file = ReadableFile.open(directory.log(number))) {
        RecordReader reader = new RecordReader(file, number);
        SegmentHeader header = reader.header();
        if (header == null || !follows(header, previous)) {
          break;
        }
        previousEnd = end;
        knownDurable = Math.max(knownDurable, header.synced());
        while (reader.advance()) {
          if (reader.synced() > 0) {
            knownDurable = Math.max(knownDurable, Positions.of(number, reader.synced()));
          }
          take(number, reader, receiver);
        }
        clean = reader.isAtEnd();
        end = Positions.of(number, reader.end());
      }
      previous = number;
      replayed++;
    }
    return new RecoveryResult(records, classifyEnd(clean));
  }

  private void take(long number, RecordReader reader, PositionedRecordConsumer receiver) {
    records++;
    long position = Positions.of(number, reader.end());
    receiver.accept(position, reader.bytes(), reader.offset(), reader.length());
  }

  private boolean follows(SegmentHeader header, long previous) {
    return previous == 0
        ? header.previous() < oldest
        : header.previous() == previous && header.previousEnd() == LogPosition.offset(end);
  }

  /**
   * Classifies the end of the valid records by what lies after it: a clean end, a torn tail or
   * corruption.
   */
  private @Nullable String classifyEnd(boolean clean) {
    long synced = durable;
    boolean recordsFollow = false;
    for (int i = Math.max(0, replayed - 1); i < numbers.size(); i++) {
      long number = numbers.get(i);
      try (ReadableFile file = ReadableFile.open(directory.log(number))) {
        RecordReader reader = new RecordReader(file, number);
        RecordReader.TailSummary tailSummary =
            reader.summarizeTail(i < replayed ? LogPosition.offset(end) : 0);
        recordsFollow |= tailSummary.records();
        if (tailSummary.synced() > 0) {
          synced = Math.max(synced, Positions.of(number, tailSummary.synced()));
        }
        SegmentHeader header = i < replayed ? null : reader.header();
        if (header != null) {
          recordsFollow = true;
          // Before its first fsync, a run reports offset 0 of its first segment as the durable
          // position. That proves nothing, because the segment itself may be lost.
          if (LogPosition.offset(header.synced()) > 0) {
            synced = Math.max(synced, header.synced());
          }
        } else if (i >= replayed && isText(file)) {
          throw new StorageException(
              file + " is a text file with the name of a segment; move it out of the directory",
              null);
        }
      }
    }
    String problem = "the log in " + directory + " is not valid at " + LogPosition.describe(end);
    if (synced > end) {
      throw new CorruptionException(
          problem + ", and was durable up to " + LogPosition.describe(synced));
    }
    boolean isGone = numbers.isEmpty() && oldest > 1;
    if (clean && !recordsFollow && !isGone) {
      return null;
    }
    return problem + (recordsFollow ? ", but records follow" : ", and no record follows");
  }

  /** Recognizes a file such as {@code 20261226.log}, which must not be deleted as a torn tail. */
  private static boolean isText(ReadableFile file) {
    // A segment that was torn before the type of its first fragment can look like text by chance.
    return file.size() > LogLayout.TYPE && TextFiles.beginsWithText(file);
  }

  /** Makes the valid records durable and removes everything after them. */
  void syncAndTruncate() {
    for (long number : numbers.subList(replayed, numbers.size())) {
      if (number == oldest && mustOldestExist()) {
        try (UninterruptibleChannel file =
            UninterruptibleChannel.openToWrite(directory.log(number))) {
          file.truncate(0);
          file.force(true);
        }
      } else {
        SegmentFiles.delete(directory.log(number));
      }
    }
    for (long number : numbers.subList(0, replayed)) {
      if (number < LogPosition.segment(knownDurable) && number != lastSegment()) {
        continue;
      }
      if (number == LogPosition.segment(end)) {
        SegmentFiles.unshareIfLonger(directory.log(number), LogPosition.offset(end));
      }
      try (UninterruptibleChannel file =
          UninterruptibleChannel.openToWrite(directory.log(number))) {
        if (number == LogPosition.segment(end)) {
          file.truncate(LogPosition.offset(end));
        }
        if (end != 0) {
          rewriteUnsynced(file, number);
        }
        file.force(true);
      }
    }
    if (!numbers.isEmpty()) {
      directory.force();
    }
  }

  /**
   * Rewrites the bytes that are not known to be durable. After a failed fsync, the operating system
   * may keep them in its cache but regard them as written, so another fsync would skip them
   * (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020).
   */
  private void rewriteUnsynced(UninterruptibleChannel file, long number) {
    long synced = Math.max(durable, knownDurable);
    long at = LogPosition.segment(synced) == number ? LogPosition.offset(synced) : 0;
    ByteBuffer block = ByteBuffer.allocate(LogLayout.BLOCK_BYTES);
    for (long size = file.size(); at < size; at += block.capacity()) {
      file.read(block.clear(), at);
      file.write(block.flip(), at);
    }
  }

  /** Reads all valid records of all segments. */
  private RecoveryResult salvage() {
    long holes = 0;
    long previous = 0;
    for (long number : numbers) {
      try (ReadableFile file = ReadableFile.open(directory.log(number))) {
        RecordReader reader = new RecordReader(file, number);
        SegmentHeader header = reader.header();
        boolean followsGap =
            header != null && header.previous() >= oldest && header.previous() != previous;
        holes += followsGap ? 1 : 0;
        previous = number;
        boolean more;
        do {
          while (reader.advance()) {
            take(number, reader, consumer);
          }
          boolean torn = !reader.isAtEnd();
          more = reader.skip();
          holes += (torn && header != null) || more ? 1 : 0;
        } while (more);
      }
    }
    long salvaged = records;
    String corruption =
        holes == 0
            ? findBreakInChain()
            : "the log in " + directory + " is not valid in " + holes + " places";
    if (corruption != null) { // Keep every byte.
      replayed = numbers.size();
      end = 0;
    }
    return new RecoveryResult(salvaged, corruption);
  }

  /**
   * Describes where the chain of segments is broken, or returns null. A segment whose fragments are
   * all valid may still have lost its end.
   */
  private @Nullable String findBreakInChain() {
    try {
      return replay((position, bytes, offset, length) -> {}).corruption();
    } catch (CorruptionException e) {
      return e.getMessage();
    }
  }
}
