package io.ashlar.storage.log;

import io.ashlar.storage.log.segment.SegmentedLog;
import java.nio.file.Path;

/**
 * A write-ahead log, which appends records to a sequence of files called segments and replays them
 * in order after a restart.
 *
 * <p>{@link #open} replays the records of earlier runs and continues after them. {@link #append}
 * adds a record, {@link #sync} makes it durable, {@link #read} follows the log while it grows, and
 * {@link #release} frees the space of records that are no longer needed.
 *
 * <h2>Guarantees</h2>
 *
 * A record survives a kill of the process once {@link #append} has returned, and a power loss once
 * {@link #sync} has. After either event, {@link #open} finds a prefix of the appended records that
 * includes all records guaranteed to survive.
 *
 * <h2>Threads</h2>
 *
 * {@link #append}, {@link #roll} and {@link #close} must be called by one thread at a time, for
 * example under the lock that assigns sequence numbers. {@link #sync}, {@link #read} and {@link
 * #release} may be called by any thread at any time.
 */
public final class WriteAheadLog implements AutoCloseable {
  final SegmentedLog log;

  private WriteAheadLog(SegmentedLog log) {
    this.log = log;
  }

  /**
   * Opens the log in a directory, or creates one. This method first replays the records of earlier
   * runs to the consumer. New records are appended after them. If the last run ended with a power
   * loss, a record that was cut off at the end of the log is dropped, and {@link #recovery} reports
   * it.
   *
   * @param directory the log's own directory. It is created if it does not exist, and locked until
   *     the log is closed
   * @param options the options for writing segments
   * @param recovered receives the records that have not been released. If it throws, opening fails
   *     with that exception
   * @return the log, open for appending
   * @throws CorruptionException if the log has corruption that no crash can have caused
   * @throws StorageException if another log has locked the directory, or a file cannot be read or
   *     written
   */
  public static WriteAheadLog open(Path directory, LogOptions options, RecordConsumer recovered) {
    return open(
        directory,
        options,
        0,
        RecoveryMode.POINT_IN_TIME,
        (position, bytes, offset, length) -> recovered.accept(bytes, offset, length));
  }

  /**
   * Opens or creates a log, and replays only the records after a position, such as the position of
   * the caller's last checkpoint. Earlier records are verified, too.
   *
   * <p>After {@link RecoveryMode#SKIP_CORRUPT} the corrupt segments remain, and the default mode
   * still rejects them. Append the salvaged records again or store them elsewhere, then release the
   * old segments.
   *
   * @param directory the log's own directory. It is created if it does not exist, and locked until
   *     the log is closed
   * @param options the options for writing segments
   * @param from a position of this log, or 0 to begin with the oldest record
   * @param mode how to handle corruption
   * @param recovered receives the records after the position. If it throws, opening fails with that
   *     exception
   * @return the log, open for appending
   * @throws IllegalArgumentException if the log has no such position
   * @throws CorruptionException if the log has corruption that the mode does not tolerate
   * @throws StorageException if a record after the position was released, another log has locked
   *     the directory, or a file cannot be read or written
   */
  public static WriteAheadLog open(
      Path directory,
      LogOptions options,
      long from,
      RecoveryMode mode,
      PositionedRecordConsumer recovered) {
    return new WriteAheadLog(
        SegmentedLog.openStandalone(directory, options, from, mode, recovered));
  }

  /**
   * Reads a log that is not open, without changing any file. This works on a read-only volume.
   *
   * @param directory the log's directory
   * @param from a position of this log, or 0 to begin with the oldest record
   * @param mode how to handle corruption
   * @param records receives the records after the position
   * @return the number of records, and what was left out
   * @throws IllegalArgumentException if the log has no such position
   * @throws CorruptionException if the log has corruption that the mode does not tolerate
   * @throws StorageException if the log is open, a record after the position was released, or a
   *     file cannot be read
   */
  public static RecoveryResult replay(
      Path directory, long from, RecoveryMode mode, PositionedRecordConsumer records) {
    return SegmentedLog.replayStandalone(directory, from, mode, records);
  }

  /**
   * Returns the result of the recovery that {@link #open} performed.
   *
   * @return the number of records that the log had, and what was dropped
   */
  public RecoveryResult recovery() {
    return log.recovery();
  }

  /**
   * Allocates disk space for one more record, so that {@link #append} does not fail because the
   * disk is full.
   *
   * @param length the record's length in bytes
   * @throws StorageException if there is no space. The log is unchanged, and the call can be
   *     retried
   * @throws IllegalStateException if the log is closed
   */
  public void reserve(int length) {
    log.reserve(length);
  }

  /**
   * Appends a record, as {@link #append(byte[], int, int)} does.
   *
   * @param record the whole array
   * @return the position after the record
   */
  public long append(byte[] record) {
    return append(record, 0, record.length);
  }

  /**
   * Appends a record. Once this method returns, the record survives a kill of the process.
   *
   * @param record the source array
   * @param offset the index of the first byte
   * @param length the number of bytes, at least 0
   * @return the position after the record, for {@link #sync}. It increases with each record
   * @throws StorageException if the record cannot be written, or an earlier fsync failed. In the
   *     first case recovery may still find the record if the process is killed before the next
   *     append or {@link #roll}, which erases it and starts a new segment
   * @throws IllegalStateException if the log is closed
   */
  public long append(byte[] record, int offset, int length) {
    return log.append(record, offset, length);
  }

  /**
   * Starts a new segment. If the current segment is still empty, the log keeps using that segment.
   *
   * @return the number of the segment that receives the next record
   * @throws StorageException if that fails. The log then continues in the old segment
   * @throws IllegalStateException if the log is closed
   */
  public long roll() {
    return log.roll();
  }

  /**
   * Returns the segment that receives the next record.
   *
   * @return its number, at least 1
   */
  public long segment() {
    return log.segment();
  }

  /**
   * Waits until all records up to a position are durable, which means that they will survive a
   * power loss. Concurrent callers share one fsync of the file.
   *
   * @param position a position returned by {@link #append}
   * @throws StorageException if the records may not be durable because an fsync failed. From then
   *     on no record can become durable or be appended: the content of the disk is unknown, and a
   *     second fsync would only appear to succeed
   * @throws IllegalArgumentException if the position is beyond the last record
   * @throws IllegalStateException if the log is closed
   */
  public void sync(long position) {
    log.sync(position);
  }

  /**
   * Creates a reader for the records after a position, including records that are appended later.
   *
   * @param position a position returned by {@link #append} or {@link LogReader#position}, or 0 to
   *     begin with the oldest record
   * @return a reader, which the caller closes
   * @throws IllegalArgumentException if the position is negative or beyond the last record
   * @throws IllegalStateException if the log is closed
   */
  public LogReader read(long position) {
    return new LogReader(log.end(), log::released, log.directory(), log.readerStart(position));
  }

  /**
   * Returns the end of the log. A reader that begins there gets only the records appended later.
   *
   * @return a position, see {@link LogPosition}
   */
  public long written() {
    return log.written();
  }

  /**
   * Returns the position up to which the log has been fsynced and will survive a power loss.
   *
   * @return a position, see {@link LogPosition}
   */
  public long synced() {
    return log.synced();
  }

  /**
   * Returns how many fsyncs {@link #sync} has made since the log was opened, and how long they
   * took. Any thread may call it.
   *
   * @return the timing, in which an fsync that several callers have shared counts once
   */
  public Timing fsyncTiming() {
    return log.fsyncTiming();
  }

  /**
   * Releases the segments whose records are no longer needed. Their files are reused, except those
   * of earlier runs, which are deleted. This method also works on a full disk, where it deletes the
   * released files instead of keeping them for reuse.
   *
   * @param below the first segment still needed, with which a recovery will begin: a number that
   *     {@link #roll} or {@link #segment} returned. The current segment is never released
   * @throws IllegalArgumentException if the argument is a position instead of a segment number
   * @throws StorageException if a file cannot be renamed or deleted
   * @throws IllegalStateException if the log is closed
   */
  public void release(long below) {
    log.release(below);
  }

  /**
   * Lets recovery begin with a segment, but keeps the earlier ones for {@linkplain #read readers}
   * until they are {@linkplain #release released}. The next {@link #open} deletes them unread, so
   * records that are kept only for a lagging reader do not slow down a restart.
   *
   * @param below the first segment that a recovery needs, as for {@link #release}
   * @throws IllegalArgumentException if the argument is a position instead of a segment number
   * @throws StorageException if the change cannot be stored
   * @throws IllegalStateException if the log is closed
   */
  public void checkpoint(long below) {
    log.checkpoint(below);
  }

  /**
   * Closes the log and frees unused disk space. Closing does not fsync pending records, so call
   * {@link #sync} first if they must survive a power loss. The log stores its durable position, so
   * that recovery does not mistake corruption of the last synced records for a torn tail. Calling
   * this method again has no effect.
   */
  @Override
  public void close() {
    log.close();
  }

  @Override
  public String toString() {
    return log.toString();
  }
}
