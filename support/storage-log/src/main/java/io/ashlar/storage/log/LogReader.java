package io.ashlar.storage.log;

import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.record.RecordReader;
import io.ashlar.storage.log.record.SegmentHeader;
import io.ashlar.storage.log.segment.LogEnd;
import io.ashlar.storage.log.segment.Positions;
import io.ashlar.storage.log.segment.ReleasedRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log while other threads append to it, for example to let a lagging follower catch up.
 *
 * <p>{@link #next} returns false once the reader has caught up, and true again after more records
 * have been appended. A record is returned as soon as it has been appended; it survives a power
 * loss only if its {@link #position} is at most {@link WriteAheadLog#synced}.
 *
 * <p>{@link WriteAheadLog#release} does not wait for readers. If it removes a record that a reader
 * has not read yet, that reader fails. Other readers are not affected.
 *
 * <p>A reader is not thread-safe.
 */
public final class LogReader implements AutoCloseable {
  private final LogEnd logEnd;
  private final Supplier<ReleasedRange> releases;
  private final StoreDirectory directory;

  /** The end of the last record returned, or the position at which the reader began. */
  private long returned;

  /**
   * The position at which to look for the next record: {@link #returned}, or the end of any notes
   * (fragments that are not records) after it.
   */
  private long position;

  /** The segment of {@link #position}, null until it is opened. */
  private @Nullable ReadableFile file;

  /**
   * The reader of {@link #file}, which buffers one block. Null if the file has to be read again
   * from {@link #position}.
   */
  private @Nullable RecordReader reader;

  /**
   * The end of the log before {@link #reader} was created. The reader may have later bytes in
   * memory, but these may belong to an append that was in progress, or that failed.
   */
  private long limit;

  private byte[] record = {};
  private boolean closed;

  LogReader(
      LogEnd logEnd, Supplier<ReleasedRange> releases, StoreDirectory directory, long position) {
    this.logEnd = logEnd;
    this.releases = releases;
    this.directory = directory;
    this.position = position;
    returned = position;
  }

  /**
   * Moves to the next record.
   *
   * @return false if there is none yet
   * @throws StorageException if the record was released, or cannot be read
   * @throws CorruptionException if the record is corrupted
   * @throws IllegalStateException if the reader or the log is closed
   */
  public boolean next() {
    if (closed) {
      throw new IllegalStateException("the reader is closed");
    }
    logEnd.requireOpen();
    while (true) {
      skipReleased();
      try {
        return advance();
      } catch (StorageException e) {
        logEnd.requireOpen(); // Closing truncates the segments, which looks like corruption.
        if (position >= releases.get().start()) {
          // The failure is real. If the segment had been released meanwhile, it would only look
          // like corruption, and the loop would try again.
          throw e;
        }
      }
    }
  }

  /**
   * Moves to the next record, and waits for it to be appended if necessary.
   *
   * @param maxWait the maximum time to wait
   * @return false if no record was appended in that time
   * @throws InterruptedException if the thread is interrupted while it waits
   * @throws StorageException if the record was released, or cannot be read
   * @throws CorruptionException if the record is corrupted
   * @throws IllegalStateException if the reader or the log is closed before or during the wait
   */
  public boolean next(Duration maxWait) throws InterruptedException {
    long remainingNanos = TimeUnit.NANOSECONDS.convert(maxWait);
    while (true) {
      long seen = logEnd.position();
      if (next()) {
        return true;
      }
      if (remainingNanos <= 0) {
        return false;
      }
      remainingNanos = logEnd.awaitGrowth(seen, remainingNanos);
    }
  }

  private void skipReleased() {
    ReleasedRange released = releases.get();
    if (position < released.start()) {
      released.requireKept(position);
      closeFile();
      position = released.start();
    }
  }

  private boolean advance() {
    if (position < logEnd.position() && reader != null && take(reader)) {
      return true;
    }
    while (position < logEnd.position()) {
      RecordReader fresh = reopen();
      if (take(fresh)) {
        return true;
      }
      if (Positions.of(LogPosition.segment(position), fresh.end()) > limit) {
        return false; // The record was appended after this call had begun.
      }
      long next = following();
      if (next >= 0) {
        enter(next);
      } else if (position < limit) {
        throw corruption();
      }
    }
    return false;
  }

  /** Reads the next record, unless it ends beyond {@link #limit}. */
  private boolean take(RecordReader from) {
    boolean found = from.advance();
    long end = Positions.of(LogPosition.segment(position), from.end());
    if (end <= limit) {
      position = end; // If no record was found, this skips the notes that were read.
    }
    if (!found || end > limit) {
      reader = null;
      return false;
    }
    record = Arrays.copyOfRange(from.bytes(), from.offset(), from.offset() + from.length());
    returned = end;
    return true;
  }

  /** Opens the current segment, or reads it again from the current position. */
  private RecordReader reopen() {
    limit = logEnd.position();
    ReadableFile open = file != null ? file : openFirst();
    RecordReader fresh =
        new RecordReader(open, LogPosition.segment(position), LogPosition.offset(position));
    reader = fresh;
    return fresh;
  }

  /** Opens the segment of the position, or the next one if that segment was empty and is gone. */
  private ReadableFile openFirst() {
    Path path = directory.log(LogPosition.segment(position));
    if (StoreDirectory.exists(path)) {
      file = ReadableFile.open(path);
      return file;
    }
    long next = following();
    if (next < 0) {
      throw corruption();
    }
    return enter(next);
  }

  private CorruptionException corruption() {
    return new CorruptionException(
        "the log is corrupted at "
            + LogPosition.describe(position)
            + ", or has no record that ends there");
  }

  /**
   * Returns the number of the next segment, or -1 if the log ended in the current one when {@link
   * #limit} was read. Records may have been appended to the current one since then, so a segment
   * that is newer than the limit does not count yet.
   */
  private long following() {
    long segment = LogPosition.segment(position);
    long newest = LogPosition.segment(limit);
    return directory.numbers(FileKind.LOG).stream()
        .filter(number -> number > segment && number <= newest)
        .findFirst()
        .orElse(-1L);
  }

  /** Continues in the next segment, if it begins where the current one ends. */
  private ReadableFile enter(long next) {
    ReadableFile opened = ReadableFile.open(directory.log(next));
    try {
      SegmentHeader header = new RecordReader(opened, next).header();
      if (header == null || !continuesFromPosition(header)) {
        throw corruption();
      }
    } catch (Throwable e) {
      opened.close();
      throw e;
    }
    closeFile();
    file = opened;
    position = Positions.of(next, 0);
    return opened;
  }

  private boolean continuesFromPosition(SegmentHeader header) {
    return header.previous() < LogPosition.segment(position)
        ? file == null && Positions.beginsSegment(position)
        : Positions.of(header.previous(), header.previousEnd()) == position;
  }

  /**
   * Returns the record that {@link #next} moved to.
   *
   * @return its bytes, which belong to the caller
   */
  public byte[] record() {
    return record;
  }

  /**
   * Returns the current position. Pass it to {@link WriteAheadLog#read} to resume reading later.
   *
   * @return the position after the last record that was read
   */
  public long position() {
    return returned;
  }

  /** Closes the file. Idempotent. */
  @Override
  public void close() {
    closed = true;
    closeFile();
  }

  private void closeFile() {
    if (file != null) {
      file.close();
      file = null;
      reader = null;
    }
  }
}
