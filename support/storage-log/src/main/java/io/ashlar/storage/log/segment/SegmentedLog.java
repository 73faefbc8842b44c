package io.ashlar.storage.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.PositionedRecordConsumer;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.RecoveryResult;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.record.LogLayout;
import io.ashlar.storage.log.record.SegmentHeader;
import io.ashlar.storage.log.timing.TimingCounter;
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
 * Appends records to a chain of segment files. {@link WriteAheadLog} specifies the methods that
 * applications can call. The others let a store control latency and disk space.
 *
 * <p>A log runs in one of three {@linkplain LogMode modes}: standalone, in a directory of its own
 * under a store's manifest, or embedded in the directory of a store.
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
 * example under the lock that assigns sequence numbers. {@link #sync}, {@link #prepare} and {@link
 * #release} may be called by any thread at any time.
 */
public final class SegmentedLog implements AutoCloseable {
  private final LogOptions options;
  private final SegmentFiles files;
  private final GroupCommit commits;
  private final TimingCounter fsyncs = new TimingCounter();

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
   * Whether new segments are allocated ahead. An embedded log does that only from its first record
   * on, because all of the store's writes may bypass it. Set by the appending thread.
   */
  private volatile boolean preallocates;

  /** See {@link #setConservingSpace}. */
  private volatile boolean isConservingSpace;

  private final StoreDirectory directory;

  private final LogMode mode;
  private final RecoveryResult recovery;

  private SegmentedLog(
      StoreDirectory directory,
      LogMode mode,
      long minNumber,
      LogOptions options,
      RecoveryResult recovery) {
    if (minNumber < 1 || minNumber > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "firstNumber=" + minNumber + ", must be from 1 to " + Integer.MAX_VALUE);
    }
    this.directory = directory;
    this.mode = mode;
    this.options = options;
    this.recovery = recovery;
    preallocates = mode.managesDiskSpace();
    inherited = new ArrayDeque<>(directory.numbers(FileKind.LOG));
    long previous = inherited.isEmpty() ? 0 : inherited.getLast();
    long previousEnd = inherited.isEmpty() ? 0 : size(directory.log(previous));
    long number = Math.max(minNumber, previous + 1);
    files = new SegmentFiles(directory, options.spares());
    released = mode.releasedAtOpening(inherited.isEmpty() ? number : inherited.getFirst());
    lastRecords.putAll(mode.lastRecordsOf(inherited));
    mode.replenishReserve(files);
    // Uses real time, because it measures the scheduler of the operating system. A single thread
    // never yields, so simulations stay deterministic.
    YieldingWait yieldingWait = new YieldingWait(System::nanoTime, Thread::yield);
    commits = new GroupCommit(Positions.of(number, 0), this::force, yieldingWait);
    SegmentHeader header =
        new SegmentHeader(previous, previousEnd, Positions.of(previous, previousEnd));
    current = begin(openOrUseReserve(number), header);
  }

  /** Recovers or creates a log in a directory of its own. See {@link WriteAheadLog#open}. */
  public static SegmentedLog openStandalone(
      Path directory,
      LogOptions options,
      long from,
      RecoveryMode mode,
      PositionedRecordConsumer recovered) {
    Positions.requireNotNegative(from);
    StoreDirectory locked = StoreDirectory.lock(directory, StoreKind.LOG, true);
    try {
      ControlFile control = new ControlFile(locked, mode);
      StandaloneRecovery recovery = new StandaloneRecovery(locked, control, from, mode, recovered);
      RecoveryResult result = recovery.run();
      LogMode standalone = new StandaloneMode(control, recovery.lastRecords());
      return new SegmentedLog(locked, standalone, recovery.nextSegment(), options, result);
    } catch (Throwable e) {
      locked.close();
      throw e;
    }
  }

  /** Reads a standalone log that is not open. See {@link WriteAheadLog#replay}. */
  public static RecoveryResult replayStandalone(
      Path directory, long from, RecoveryMode mode, PositionedRecordConsumer records) {
    Positions.requireNotNegative(from);
    try (StoreDirectory locked = StoreDirectory.lockToRead(directory, StoreKind.LOG)) {
      return new StandaloneRecovery(locked, new ControlFile(locked, mode), from, mode, records)
          .run();
    }
  }

  /**
   * Recovers or creates a log in a directory of its own, whose store records where recovery begins.
   * To take a checkpoint, the store calls {@link #roll} and {@link #syncName}, stores the position
   * durably as the manifest's start, and calls {@link #release}.
   *
   * @param recovered receives the records from the start of the manifest's segment on, or in an
   *     earlier format those after the manifest's position
   * @param afterLastRecord runs before the manifest changes, and may still fail the opening
   */
  public static SegmentedLog openWithManifest(
      Path directory,
      LogOptions options,
      LogManifest manifest,
      RecordConsumer recovered,
      Runnable afterLastRecord) {
    StoreDirectory locked = StoreDirectory.lock(directory, StoreKind.LOG, true);
    SegmentedLog log = null;
    try {
      ManifestRecovery recovery = new ManifestRecovery(locked, manifest, recovered);
      RecoveryResult result = recovery.run();
      afterLastRecord.run();
      LogMode mode = new ManifestMode(locked, manifest);
      log = new SegmentedLog(locked, mode, recovery.nextSegment(), options, result);
      recovery.finish(log);
      return log;
    } catch (Throwable e) {
      try (locked) {
        if (log != null) {
          log.close();
        }
      } catch (StorageException alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e;
    }
  }

  /** Reads a log of {@link #openWithManifest} that is not open, and changes nothing. */
  public static RecoveryResult replayWithManifest(
      Path directory, LogManifest manifest, RecordConsumer records) {
    try (StoreDirectory locked = StoreDirectory.lockToRead(directory, StoreKind.LOG)) {
      return new ManifestRecovery(locked, manifest, records).run();
    }
  }

  /**
   * Creates a log for a store that keeps track of the oldest needed segment itself, for example in
   * a manifest. If the directory already contains segments, first recover them with {@link
   * LogRecovery#replay}, which truncates the torn tail and makes the rest durable. The new log
   * continues after those segments and keeps them until they are released.
   *
   * @param directory a locked directory
   * @param firstNumber the number of the first segment, at least 1. If a segment with this or a
   *     higher number exists, the log uses the next free number, see {@link #segment()}
   * @param options the options for writing segments
   * @return the log, open for appending
   * @throws StorageException if the first segment cannot be written
   */
  public static SegmentedLog createEmbedded(
      StoreDirectory directory, long firstNumber, LogOptions options) {
    return new SegmentedLog(
        directory, new EmbeddedMode(), firstNumber, options, new RecoveryResult(0, null));
  }

  /** Returns the result of the recovery that has opened this log. */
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
      if (mode.doublesSmallSegments()) {
        segment.doubleWhileSmall();
      }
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
      Segment fromReserve = mode.openReserve(files, number, options, gathered);
      if (fromReserve == null) {
        throw e;
      }
      return fromReserve;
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
    end.advanceTo(Positions.of(segment.number(), segment.end()));
    return segment;
  }

  // For the appending thread

  /** Allocates disk space for one more record. After a failure, the log is unchanged. */
  public void reserve(int length) {
    commits.requireUsable();
    rollIfNeeded(length);
    allocate(length);
  }

  /**
   * Rolls if the segment is full or an append has failed. A record must not overwrite a failed one,
   * because a power loss could combine parts of both.
   */
  private void rollIfNeeded(int length) {
    if (hasFailedRecord || (current.end() + length > options.segmentBytes() && hasRecords())) {
      roll();
    }
  }

  private boolean hasRecords() {
    return current.end() > SegmentHeader.END;
  }

  /** Grows the current segment. If the disk is full, deletes the spare segments and tries again. */
  private void allocate(int length) {
    if (isConservingSpace) {
      current.growInSmallSteps();
    }
    try {
      mode.requireReserve(files);
      current.reserve(length);
    } catch (StorageException e) {
      isShortOfSpace = true;
      if (!files.deleteSpares()) {
        throw e;
      }
      current.reserve(length);
    }
  }

  /** Appends a whole array as a record, and returns the position after it. */
  public long append(byte[] record) {
    return append(record, 0, record.length);
  }

  /** Appends a record, and returns the position after it. */
  public long append(byte[] record, int offset, int length) {
    commits.requireUsable();
    Objects.checkFromIndexSize(offset, length, record.length);
    rollIfNeeded(length);
    if (!preallocates) {
      preallocates = true;
    }
    Segment segment = current;
    if (mode.managesDiskSpace()) {
      allocate(length);
    }
    try {
      segment.append(synced(segment), record, offset, length);
      long position = Positions.of(segment.number(), segment.end());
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

  /** Starts a new segment, unless the mode reuses an empty one, and returns its number. */
  public long roll() {
    commits.requireUsable();
    if (hasFailedRecord) {
      current.eraseFailed(); // Recovery would miss the new segment if it found that record.
    }
    if (hasRecords()) {
      lastRecords.put(current.number(), written());
    } else if (mode.reusesEmptySegment() && !hasFailedRecord) {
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
      // The next segment's header may already record the end of the current segment.
      commits.fail(e);
      throw e;
    } finally {
      opening.unlock();
    }
    return current.number();
  }

  /** Returns the number of the segment that receives the next record. */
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

  /** Waits until all records up to a position are durable. */
  public void sync(long position) {
    requireWritten(position);
    commits.await(position);
  }

  /**
   * Makes the name of a segment of this run durable, but none of the log's records.
   *
   * @throws StorageException if the name may not be durable. The log then accepts no more records
   */
  public void syncName(long number) {
    commits.requireUsable();
    try {
      segments.stream().filter(segment -> segment.number() == number).forEach(Segment::forceName);
    } catch (Throwable e) {
      commits.fail(e);
      throw e;
    }
  }

  private void requireWritten(long position) {
    if (position > written()) {
      throw new IllegalArgumentException(
          LogPosition.describe(position)
              + " is beyond the last record: it belongs to another log, or its record was lost");
    }
  }

  /** Checks the position at which a reader is to begin, and resolves 0 to the oldest record. */
  public long readerStart(long position) {
    end.requireOpen();
    Positions.requireNotNegative(position);
    requireWritten(position);
    return position == 0 ? released.start() : position;
  }

  /** Returns the end of the log, for whose growth a reader can wait. */
  public LogEnd end() {
    return end;
  }

  /** Returns the part of the log that readers can no longer reach. */
  public ReleasedRange released() {
    return released;
  }

  /** Returns the directory of the segments. */
  public StoreDirectory directory() {
    return directory;
  }

  /** Returns the position of the end of the log. */
  public long written() {
    return end.position();
  }

  /** Returns the position up to which the log is durable. */
  public long synced() {
    return commits.synced();
  }

  /** Returns the timing of the fsyncs, each of which may have served many callers. */
  public Timing fsyncTiming() {
    return fsyncs.get();
  }

  /** Makes all segments with new records durable, and returns the position up to which it did. */
  private long force() {
    long beginNanos = System.nanoTime(); // A disk takes real time, whatever a store's ticker says.
    long target = written();
    long synced = commits.synced();
    for (Segment segment : segments) {
      long number = segment.number();
      if (number > LogPosition.segment(target)) {
        break;
      }
      boolean isLast = number == LogPosition.segment(target);
      long offset = isLast ? LogPosition.offset(target) : segment.end();
      if (Positions.of(number, offset) > synced || segment.isErased()) {
        segment.force(offset);
      }
      if (!isLast) {
        segment.close(); // It is complete and durable, and may be kept for a long time.
      }
    }
    directory.verifyIdentity(); // Records in a deleted directory must not be acknowledged.
    // Record only the start of the segment, so that the control file or manifest is written once
    // per segment instead of once per fsync.
    mode.recordDurable(Positions.of(LogPosition.segment(target), SegmentHeader.END));
    fsyncs.add(System.nanoTime() - beginNanos);
    return target;
  }

  /** Reuses or deletes the segments below a number. */
  public void release(long below) {
    ReleasedRange next = startRecoveryAt(below);
    long kept = next.below();

    List<Long> inheritedNumbers = new ArrayList<>();
    List<Segment> ownSegments = new ArrayList<>();
    commits.exclusively(() -> {
      commits.requireUsable();
      if (kept > released.below()) {
        released = next;
        lastRecords.headMap(kept).clear();
      }
      while (!inherited.isEmpty() && inherited.getFirst() < kept) {
        inheritedNumbers.add(inherited.removeFirst());
      }
      while (segments.getFirst().number() < kept) {
        ownSegments.add(segments.removeFirst());
      }
    });
    try {
      dispose(inheritedNumbers, ownSegments);
    } finally {
      ownSegments.forEach(Segment::close);
    }
  }

  /** Sets the segment at which recovery begins, but keeps the earlier ones for readers. */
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
    mode.recordRelease(next);
    return next;
  }

  private void dispose(List<Long> inheritedNumbers, List<Segment> ownSegments) {
    inheritedNumbers.forEach(files::discardInherited);
    if (isConservingSpace
        || (mode.managesDiskSpace()
            && isShortOfSpace
            && !(inheritedNumbers.isEmpty() && ownSegments.isEmpty()))) {
      isShortOfSpace = false;
      ownSegments.forEach(files::discard);
      files.deleteSpares();
      mode.replenishReserve(files);
    } else {
      ownSegments.forEach(files::retire);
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

  /** {@return false if the log is closed, or accepts no more records after a failure} */
  public boolean isWritable() {
    return commits.isUsable();
  }

  /** Stores the durable position and frees unused space, without an fsync. Idempotent. */
  @Override
  public void close() {
    if (end.isClosed()) {
      return;
    }
    end.close();
    try (mode) {
      try {
        if (commits.isUsable()) {
          current.growInSmallSteps(); // A full disk has no space for another mapped window.
          current.note(synced(current), new byte[0]);
          if (LogPosition.offset(synced()) > 0) {
            mode.recordDurable(synced());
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
