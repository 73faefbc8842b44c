package io.ashlar.storage.log;

import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.SteadyChannel;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.record.RecordReader;
import io.ashlar.storage.log.record.SegmentHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log back after its store was closed or killed, or after a power loss.
 *
 * <p>Segments are read in order, each up to the first invalid place. The next segment counts if its
 * header says that it continues from exactly that place. Where this chain ends, recovery examines
 * everything after it. A fragment there may have been written when the invalid place was already
 * durable. If so, no crash can have caused the damage, and acknowledged records are corrupt.
 * Otherwise it is a torn tail. {@link RecoveryMode} decides how each case is handled.
 *
 * <p>The caller acts on the recovered records. But after a mere kill of the process they may have
 * been read from the operating system's cache, and the next power loss could still destroy them.
 * Therefore {@link #replay} makes the records durable before it returns. It also truncates the torn
 * tail and deletes the segments after it, which would otherwise appear to continue the log from
 * where it is resumed.
 */
public final class LogRecovery {
  /**
   * The outcome of a recovery.
   *
   * @param records the number of records
   * @param corruption where the log was invalid and what was left out, or null if the log ended
   *     cleanly
   */
  public record Result(long records, @Nullable String corruption) {}

  private final StoreDirectory directory;
  private final long oldest;
  private final long durable;
  private final RecoveryMode mode;
  private final RecordConsumer consumer;

  /** The existing segments, ascending. */
  private final List<Long> numbers;

  private long records;

  /** The number of segments whose records count, and the end of the last valid record. */
  private int replayed;

  private long end;

  private LogRecovery(
      StoreDirectory directory,
      long oldest,
      long durable,
      RecoveryMode mode,
      RecordConsumer consumer) {
    this.directory = directory;
    this.oldest = oldest;
    this.durable = durable;
    this.mode = mode;
    this.consumer = consumer;
    numbers = directory.numbers(FileKind.LOG).stream().filter(number -> number >= oldest).toList();
  }

  /**
   * Reads all records of a log that are still needed.
   *
   * @param directory the log's directory. If it is locked, the log is made durable and its torn
   *     tail removed as described above. A read-only directory is left unchanged
   * @param oldest the first segment still needed: the last argument of {@link
   *     WriteAheadLog#release}
   * @param durable the position up to which the log is known to have been durable, or 0 if unknown
   * @param mode how to handle damage
   * @param consumer receives the records. If it throws, the recovery ends with that exception
   * @return what was found
   * @throws CorruptionException if the log has damage that the mode does not tolerate. By then the
   *     consumer has received the records before the damage
   * @throws StorageException if a file cannot be read or was written by a newer version
   */
  public static Result replay(
      StoreDirectory directory,
      long oldest,
      long durable,
      RecoveryMode mode,
      RecordConsumer consumer) {
    LogRecovery recovery = new LogRecovery(directory, oldest, durable, mode, consumer);
    return mode == RecoveryMode.SKIP_CORRUPT ? recovery.salvage() : recovery.replay();
  }

  private Result replay() {
    long previous = 0;
    end = LogPosition.of(oldest, 0);
    boolean clean = true;
    for (long number : numbers) {
      try (ReadableFile file = ReadableFile.open(directory.log(number))) {
        RecordReader reader = new RecordReader(file, number);
        if (!follows(reader.header(), previous)) {
          break;
        }
        while (reader.advance()) {
          take(reader);
        }
        clean = reader.isAtEnd();
        end = LogPosition.of(number, reader.end());
      }
      previous = number;
      replayed++;
    }
    String corruption = judge(clean);
    if (!directory.isReadOnly()) {
      putInOrder();
    }
    return new Result(records, corruption);
  }

  private void take(RecordReader reader) {
    records++;
    consumer.accept(reader.bytes(), reader.offset(), reader.length());
  }

  private boolean follows(@Nullable SegmentHeader header, long previous) {
    if (header == null) {
      return false;
    }
    return previous == 0
        ? header.previous() < oldest
        : header.previous() == previous && header.previousEnd() == LogPosition.offset(end);
  }

  /**
   * Classifies the end of the valid records by what lies after it: a clean end, a torn tail or
   * corruption.
   */
  private @Nullable String judge(boolean clean) {
    long synced = durable;
    boolean followed = false;
    for (int i = Math.max(0, replayed - 1); i < numbers.size(); i++) {
      long number = numbers.get(i);
      try (ReadableFile file = ReadableFile.open(directory.log(number))) {
        RecordReader reader = new RecordReader(file, number);
        RecordReader.Remains remains = reader.remains(i < replayed ? LogPosition.offset(end) : 0);
        followed |= remains.records();
        if (remains.synced() > 0) {
          synced = Math.max(synced, LogPosition.of(number, remains.synced()));
        }
        SegmentHeader header = i < replayed ? null : reader.header();
        if (header != null) {
          followed = true;
          synced = Math.max(synced, header.synced());
        }
      }
    }
    String place = "the log in " + directory + " is not valid at " + LogPosition.describe(end);
    if (synced > end) {
      throw new CorruptionException(
          place + ", and was durable up to " + LogPosition.describe(synced));
    }
    boolean isGone = numbers.isEmpty() && oldest > 1;
    if (clean && !followed && !isGone) {
      return null;
    }
    String corruption = place + (followed ? ", but records follow" : ", and no record follows");
    if (mode == RecoveryMode.ABSOLUTE || (mode == RecoveryMode.TOLERATE_TAIL && followed)) {
      throw new CorruptionException(corruption);
    }
    return corruption;
  }

  /** Makes the valid records durable and removes everything after them. */
  private void putInOrder() {
    for (long number : numbers.subList(replayed, numbers.size())) {
      delete(directory.log(number));
    }
    for (long number : numbers.subList(0, replayed)) {
      try (SteadyChannel file = SteadyChannel.openToWrite(directory.log(number))) {
        if (number == LogPosition.segment(end)) {
          file.truncate(LogPosition.offset(end));
        }
        file.force(true);
      }
    }
    if (!numbers.isEmpty()) {
      directory.force();
    }
  }

  private static void delete(Path file) {
    try {
      Files.delete(file);
    } catch (IOException e) {
      throw new StorageException("cannot delete " + file, e);
    }
  }

  /** Reads all valid records of all segments. */
  private Result salvage() {
    long holes = 0;
    for (long number : numbers) {
      try (ReadableFile file = ReadableFile.open(directory.log(number))) {
        RecordReader reader = new RecordReader(file, number);
        boolean more;
        do {
          while (reader.advance()) {
            take(reader);
          }
          boolean torn = !reader.isAtEnd();
          more = reader.skip();
          holes += torn || more ? 1 : 0;
        } while (more);
      }
    }
    String corruption = "the log in " + directory + " is not valid in " + holes + " places";
    return new Result(records, holes == 0 ? null : corruption);
  }
}
