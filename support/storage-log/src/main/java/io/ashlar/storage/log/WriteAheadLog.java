package io.ashlar.storage.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.record.LogLayout;
import io.ashlar.storage.log.record.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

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
 * <h2>Implementation</h2>
 *
 * Syncing a file is fast if only its content has changed, not its size or its location on the disk.
 * Therefore segments are filled with zeros before records are written, and obsolete segments are
 * reused. The old content of a reused file remains after the new records. To tell them apart, each
 * fragment names its segment, and each append ends with a terminator that the next append
 * overwrites.
 *
 * <p>Each segment begins with a header that records the end of the previous one. A sync fsyncs all
 * segments with new records, oldest first, and later records state how far the log was durable.
 * Recovery can therefore detect a gap in the chain, and whether a crash can have caused it.
 *
 * <p>Space for a record is never reserved first and filled later. Only one thread appends at a
 * time, and it writes all bytes of a record before the next record begins. An acknowledged record
 * therefore never follows a gap.
 *
 * <h2>Threads</h2>
 *
 * {@link #append}, {@link #roll} and {@link #close} must be called by one thread at a time, for
 * example under the lock that assigns sequence numbers. {@link #sync}, {@link #read}, {@link
 * #prepare} and {@link #release} may be called by any thread at any time.
 */
public final class WriteAheadLog implements AutoCloseable {
  private final LogOptions options;
  private final SegmentFiles files;
  private final GroupCommit commits;

  /**
   * Ascending. {@link #roll} adds segments, {@link #release} removes them while no fsync is in
   * progress.
   */
  private final Deque<Segment> segments = new ConcurrentLinkedDeque<>();

  /** Segments of earlier runs, ascending. Accessed only while no fsync is in progress. */
  private final Deque<Long> inherited;

  /** Owned by the appending thread, like the buffer that its segments share. */
  private Segment current;

  private final ByteBuffer gathered = ByteBuffer.allocateDirect(2 * LogLayout.BLOCK_BYTES);

  /** Whether an append to {@link #current} has failed. Owned by the appending thread. */
  private boolean hasFailedRecord;

  /** Held while any thread opens a segment. */
  private final ReentrantLock opening = new ReentrantLock();

  /** The segment after the current one, if it was opened in advance. */
  @GuardedBy("opening")
  private @Nullable Segment prepared;

  private final LogEnd end = new LogEnd();

  /** The end of the last record of each segment before the current one, if it has a record. */
  private final NavigableMap<Long, Long> lastRecords = new ConcurrentSkipListMap<>();

  /** Written while no fsync is in progress, before the segments are removed. */
  private volatile ReleasedRange released;

  /** Set after a failed write. The next release then frees its files instead of keeping spares. */
  private volatile boolean isShortOfSpace;

  /**
   * Whether new segments are allocated ahead. The log of a store does that only from its first
   * record on, because all of the store's writes may bypass it. Set by the appending thread.
   */
  private volatile boolean preallocates;

  /** See {@link #setConservingSpace}. */
  private volatile boolean isConservingSpace;

  private final StoreDirectory directory;

  /** Null if the log belongs to a store, which remembers the oldest segment itself. */
  private final @Nullable ControlFile control;

  private final RecoveryResult recovery;

  private WriteAheadLog(
      StoreDirectory directory,
      @Nullable ControlFile control,
      long minNumber,
      LogOptions options,
      RecoveryResult recovery) {
    if (minNumber < 1 || minNumber > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "firstNumber=" + minNumber + ", must be from 1 to " + Integer.MAX_VALUE);
    }
    this.directory = directory;
    this.control = control;
    this.options = options;
    this.recovery = recovery;
    preallocates = control != null;
    inherited = new ArrayDeque<>(directory.numbers(FileKind.LOG));
    long previous = inherited.isEmpty() ? 0 : inherited.getLast();
    long previousEnd = inherited.isEmpty() ? 0 : size(directory.log(previous));
    long number = Math.max(minNumber, previous + 1);
    files = new SegmentFiles(directory, options.spares());
    if (control != null) {
      released = control.released();
      files.replenishReserve();
    } else {
      released = ReleasedRange.before(inherited.isEmpty() ? number : inherited.getFirst());
      inherited.forEach(old -> lastRecords.put(old, LogPosition.of(old + 1, 0)));
    }
    // Uses real time, because it measures the scheduler of the operating system. A single thread
    // never yields, so simulations stay deterministic.
    YieldingWait yieldingWait = new YieldingWait(System::nanoTime, Thread::yield);
    commits = new GroupCommit(LogPosition.of(number, 0), this::force, yieldingWait);
    SegmentHeader header =
        new SegmentHeader(previous, previousEnd, LogPosition.of(previous, previousEnd));
    current = begin(openOrUseReserve(number), header);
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
    requireNotNegative(from);
    StoreDirectory locked = StoreDirectory.lock(directory, StoreKind.LOG, true);
    try {
      ControlFile control = new ControlFile(locked, mode);
      StandaloneRecovery recovery = new StandaloneRecovery(locked, control, from, mode, recovered);
      RecoveryResult result = recovery.run();
      WriteAheadLog log =
          new WriteAheadLog(locked, control, recovery.nextSegment(), options, result);
      log.lastRecords.putAll(recovery.lastRecords());
      return log;
    } catch (Throwable e) {
      locked.close();
      throw e;
    }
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
    requireNotNegative(from);
    try (StoreDirectory locked = StoreDirectory.lockToRead(directory, StoreKind.LOG)) {
      return new StandaloneRecovery(locked, new ControlFile(locked, mode), from, mode, records)
          .run();
    }
  }

  private static void requireNotNegative(long position) {
    if (position < 0) {
      throw new IllegalArgumentException("position=" + position + ", must be >= 0");
    }
  }

  /** Implements {@link io.ashlar.storage.log.file.StoreLog#create}. */
  static WriteAheadLog create(StoreDirectory directory, long firstNumber, LogOptions options) {
    return new WriteAheadLog(directory, null, firstNumber, options, new RecoveryResult(0, null));
  }

  /**
   * Returns the result of the recovery that {@link #open} performed.
   *
   * @return the number of records that the log had, and what was dropped
   */
  public RecoveryResult recovery() {
    return recovery;
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw new StorageException("cannot read the size of " + file, e);
    }
  }

  private Segment open(long number) {
    Segment segment = null;
    try {
      segment = files.open(number, options, gathered);
      if (isConservingSpace) {
        segment.growInSmallSteps();
      }
      if (preallocates) {
        segment.prepare();
      } else {
        segment.prepareLazily();
      }
      return segment;
    } catch (Throwable e) {
      if (segment != null) {
        segment.close();
      }
      files.delete(number);
      throw e;
    }
  }

  private Segment openOrUseReserve(long number) {
    try {
      return open(number);
    } catch (StorageException e) {
      isShortOfSpace = true;
      Segment small = control == null ? null : files.openReserve(number, options, gathered);
      if (small == null) {
        throw e;
      }
      return small;
    }
  }

  private Segment begin(Segment segment, SegmentHeader header) {
    try {
      segment.note(0, header.encoded());
    } catch (Throwable e) {
      files.discard(segment);
      throw e;
    }
    segments.add(segment);
    end.advanceTo(LogPosition.of(segment.number(), segment.end()));
    return segment;
  }

  // For the appending thread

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
    commits.requireUsable();
    rollIfNeeded(length);
    allocate(length);
  }

  /** A record never overwrites a failed one, because a power loss could join parts of both. */
  private void rollIfNeeded(int length) {
    if (hasFailedRecord || (current.end() + length > options.segmentBytes() && hasRecords())) {
      roll();
    }
  }

  private boolean hasRecords() {
    return current.end() > SegmentHeader.END;
  }

  /** Grows the current segment, at the expense of the spares if the disk is full. */
  private void allocate(int length) {
    if (isConservingSpace) {
      current.growInSmallSteps();
    }
    try {
      if (control != null) {
        files.requireReserve();
      }
      current.reserve(length);
    } catch (StorageException e) {
      isShortOfSpace = true;
      if (!files.deleteSpares()) {
        throw e;
      }
      current.reserve(length);
    }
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
    commits.requireUsable();
    Objects.checkFromIndexSize(offset, length, record.length);
    rollIfNeeded(length);
    if (!preallocates) {
      preallocates = true;
    }
    Segment segment = current;
    if (control != null) {
      allocate(length); // A store calls reserve itself.
    }
    try {
      segment.append(synced(segment), record, offset, length);
      long position = LogPosition.of(segment.number(), segment.end());
      end.advanceTo(position);
      return position;
    } catch (StorageException e) {
      hasFailedRecord = true;
      throw e;
    } catch (Throwable e) {
      commits.fail(e); // The record may be complete, and might not be erased.
      throw e;
    }
  }

  /** Returns the offset up to which a segment is durable. */
  private long synced(Segment segment) {
    long synced = commits.synced();
    return LogPosition.segment(synced) == segment.number() ? LogPosition.offset(synced) : 0;
  }

  /**
   * Starts a new segment. If the log was opened with {@link #open} and its current segment is still
   * empty, the log keeps using that segment.
   *
   * @return the number of the segment that receives the next record
   * @throws StorageException if that fails. The log then continues in the old segment
   * @throws IllegalStateException if the log is closed
   */
  public long roll() {
    commits.requireUsable();
    if (hasFailedRecord) {
      current.eraseFailed(); // Recovery would miss the new segment if it found that record.
    }
    if (hasRecords()) {
      lastRecords.put(current.number(), written());
    } else if (control != null && !hasFailedRecord) {
      return current.number();
    }
    SegmentHeader header = new SegmentHeader(current.number(), current.end(), commits.synced());
    opening.lock();
    try {
      Segment next = prepared != null ? prepared : openOrUseReserve(current.number() + 1);
      prepared = null;
      current = begin(next, header);
      hasFailedRecord = false;
    } catch (Error e) {
      commits.fail(e); // The next segment may already name the end of the current one.
      throw e;
    } finally {
      opening.unlock();
    }
    return current.number();
  }

  /**
   * Returns the segment that receives the next record.
   *
   * @return its number, at least 1
   */
  public long segment() {
    return current.number();
  }

  // For any thread

  /**
   * Opens the next segment in advance, so that {@link #roll} does not wait for the file system.
   * Does nothing if the next segment is already open. If the process ends before the segment is
   * used, recovery finds a file without a header, as it would after a crash during {@code roll}.
   *
   * @throws StorageException if that fails. {@link #roll} will try again
   */
  public void prepare() {
    opening.lock();
    try {
      if (prepared == null && commits.isUsable()) {
        prepared = open(LogPosition.segment(written()) + 1);
      }
    } finally {
      opening.unlock();
    }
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
    requireWritten(position);
    commits.await(position);
  }

  private void requireWritten(long position) {
    if (position > written()) {
      throw new IllegalArgumentException(
          LogPosition.describe(position)
              + " is beyond the last record: it is of another log, or its record was lost");
    }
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
    end.requireOpen();
    requireNotNegative(position);
    requireWritten(position);
    return new LogReader(
        end, () -> released, directory, position == 0 ? released.start() : position);
  }

  /**
   * Returns the end of the log. A reader that begins there gets only the records appended later.
   *
   * @return a position, see {@link LogPosition}
   */
  public long written() {
    return end.position();
  }

  /**
   * Returns the position up to which the log has been fsynced and will survive a power loss.
   *
   * @return a position, see {@link LogPosition}
   */
  public long synced() {
    return commits.synced();
  }

  /** Makes all segments with new records durable, and returns the position up to which it did. */
  private long force() {
    long target = written();
    long synced = commits.synced();
    for (Segment segment : segments) {
      long number = segment.number();
      if (number > LogPosition.segment(target)) {
        break;
      }
      boolean isLast = number == LogPosition.segment(target);
      long offset = isLast ? LogPosition.offset(target) : segment.end();
      if (LogPosition.of(number, offset) > synced || segment.isErased()) {
        segment.force(offset);
      }
      if (!isLast) {
        segment.close(); // It is complete and durable, and may be kept for a long time.
      }
    }
    verifyDirectory(); // Records in a deleted directory must not be acknowledged.
    if (control != null) {
      control.raiseToSegment(LogPosition.segment(target));
    }
    return target;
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
    ReleasedRange next = startRecoveryAt(below);
    long kept = next.below();

    List<Long> old = new ArrayList<>();
    List<Segment> own = new ArrayList<>();
    commits.exclusively(() -> {
      commits.requireUsable();
      if (kept > released.below()) {
        released = next;
        lastRecords.headMap(kept).clear();
      }
      while (!inherited.isEmpty() && inherited.getFirst() < kept) {
        old.add(inherited.removeFirst());
      }
      while (segments.getFirst().number() < kept) {
        own.add(segments.removeFirst());
      }
    });
    try {
      dispose(old, own);
    } finally {
      own.forEach(Segment::close);
    }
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
    startRecoveryAt(below);
  }

  private ReleasedRange startRecoveryAt(long below) {
    if (below > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "below="
              + below
              + " is not a segment number; convert a position with LogPosition.segment");
    }
    commits.requireUsable();
    long kept = Math.min(below, LogPosition.segment(written()));
    Map.Entry<Long, Long> last = lastRecords.lowerEntry(kept);
    ReleasedRange next = new ReleasedRange(kept, last != null ? last.getValue() : released.end());
    if (control != null) {
      control.advance(next);
    }
    return next;
  }

  private void dispose(List<Long> old, List<Segment> own) {
    old.forEach(files::discardInherited);
    if (isConservingSpace
        || (control != null && isShortOfSpace && !(old.isEmpty() && own.isEmpty()))) {
      isShortOfSpace = false;
      own.forEach(files::discard);
      files.deleteSpares();
      if (control != null) {
        files.replenishReserve();
      }
    } else {
      own.forEach(files::retire);
    }
  }

  /**
   * Sets whether the log leaves as much disk space as possible to other files. It then keeps no
   * spare segments and grows in steps of 4 KiB, which makes appends and fsyncs slower. A store
   * turns this on while it recovers from a full disk. Any thread may call it.
   *
   * @param conserving false to return to the log's options, beginning with the next segment
   * @throws StorageException if a spare segment cannot be deleted
   */
  public void setConservingSpace(boolean conserving) {
    isConservingSpace = conserving;
    if (conserving) {
      deleteSpares();
    }
  }

  /**
   * Deletes the files that wait to be reused, including the segment that {@link #prepare} has
   * opened. Each of them is as large as the largest segment that it has ever held. Any thread may
   * call this method.
   *
   * @throws StorageException if a file cannot be deleted
   */
  public void deleteSpares() {
    discardPrepared();
    files.deleteSpares();
  }

  /**
   * Verifies that the log's path still leads to its directory. Call this before you change other
   * files that belong with the log.
   *
   * @throws StorageException if the directory was moved, deleted or replaced
   */
  public void verifyDirectory() {
    directory.verifyIdentity();
  }

  /** {@return false if the log is closed, or accepts no more records after a failure} */
  public boolean isWritable() {
    return commits.isUsable();
  }

  /**
   * Closes the log and frees unused disk space. Closing does not fsync pending records, so call
   * {@link #sync} first if they must survive a power loss. The log stores its durable position, so
   * that recovery does not mistake corruption of the last synced records for a torn tail. Calling
   * this method again has no effect.
   */
  @Override
  public void close() {
    if (end.isClosed()) {
      return;
    }
    end.close();
    try (control) {
      try {
        if (commits.isUsable()) {
          current.note(synced(current), new byte[0]);
          if (control != null && LogPosition.offset(synced()) > 0) {
            control.raiseDurable(synced());
          }
        }
      } finally {
        commits.close();
        closeSegments();
      }
    }
  }

  private void closeSegments() {
    try {
      discardPrepared();
      segments.forEach(segment -> segment.shrink(segment.end()));
      files.deleteSpares();
    } finally {
      segments.forEach(Segment::close);
    }
  }

  @Override
  public String toString() {
    return "WriteAheadLog[" + directory + ", ends at " + LogPosition.describe(written()) + "]";
  }

  private void discardPrepared() {
    opening.lock();
    try {
      if (prepared != null) {
        Segment spare = prepared;
        prepared = null;
        files.discard(spare);
      }
    } finally {
      opening.unlock();
    }
  }
}
