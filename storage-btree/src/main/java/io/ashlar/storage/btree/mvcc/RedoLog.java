package io.ashlar.storage.btree.mvcc;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.page.MetaCopies;
import io.ashlar.storage.btree.page.MetaPage;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.record.SegmentHeader;
import io.ashlar.storage.log.segment.SegmentedLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the commits made since the last checkpoint. Appending, rolling and closing need the commit
 * lock; the rest is thread-safe.
 *
 * <p>The meta page names the segment at which a recovery begins. A checkpoint therefore fsyncs only
 * the name of the segment that it begins, and never the ones that it discards. Until its meta page
 * is durable, those are still part of the log, and a durable commit fsyncs them.
 */
final class RedoLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RedoLog.class);

  /**
   * The size at which the log begins a new segment by itself. It is large because each checkpoint
   * begins a new segment anyway.
   */
  private static final int SEGMENT_BYTES = 1 << 30;

  /** A segment's file grows in about this many steps until a checkpoint is due. */
  private static final int STEPS_PER_CHECKPOINT = 16;

  private static final int MIN_STEP_BYTES = 512;
  private static final int MAX_STEP_BYTES = 1 << 20;

  private static final int MAX_SPARE_BYTES = 256 << 10;

  private final Path directory;
  private final long storeId;
  private final MetaManifest manifest;

  /** The version of the checkpoint from which the log was replayed. */
  private final long checkpointed;

  /** Null if the store was opened read-only. */
  private final @Nullable SegmentedLog log;

  private final AtomicLong bytes = new AtomicLong();
  private long lastReplayed;

  /** The array in which commits are encoded, unless they are larger. */
  private byte[] spareRecord = {};

  /** Describes the incomplete record at which the replay ended, or null if there was none. */
  private @Nullable String dropped;

  private volatile @Nullable StorageException failure;

  /** Opens the log, and passes each commit after a checkpoint to a replay, which it flushes. */
  RedoLog(Path directory, MetaCopies copies, BTreeOptions options, Replay redo) {
    this.directory = directory;
    manifest = new MetaManifest(copies);
    MetaPage meta = copies.committed();
    checkpointed = meta.version();
    storeId = meta.storeId();
    lastReplayed = meta.version();
    if (meta.logPosition() != MetaPage.NO_LOG && !StoreFiles.hasFiles(directory)) {
      throw mismatch("is missing", null);
    }
    int step =
        (int)
            Math.max(
                MIN_STEP_BYTES,
                Math.min(options.logBytes() / STEPS_PER_CHECKPOINT, MAX_STEP_BYTES));
    boolean mapped = options.durability() != Durability.SYNC;
    RecordConsumer records =
        (record, offset, length) -> replay(ByteBuffer.wrap(record, offset, length), redo);

    try {
      if (options.readOnly()) {
        log = null;
        if (StoreFiles.hasFiles(directory)) { // A backup has no log.
          dropped = SegmentedLog.replayWithManifest(directory, manifest, records).corruption();
          redo.flush();
        }
      } else {
        log =
            SegmentedLog.openWithManifest(
                directory,
                (mapped ? LogOptions.buffered() : LogOptions.synced())
                    .withSegmentBytes(SEGMENT_BYTES)
                    .withStepBytes(step)
                    .withSpares(1),
                manifest,
                records,
                redo::flush);
        dropped = log.recovery().corruption();
      }
    } catch (IllegalArgumentException e) {
      throw mismatch("ends before the checkpoint", e);
    } catch (CorruptionException e) {
      // The log's own advice names a recovery mode that the store does not offer.
      throw mismatch("cannot be replayed: " + String.valueOf(e.getMessage()).split("; ", 2)[0], e);
    }

    if (dropped != null) {
      LOG.warn(
          "The log in {} ends after commit {} with an incomplete record: {}. A crash can cause this;"
              + " after a copy, it means that commits are missing",
          directory,
          lastReplayed,
          dropped);
    }
  }

  private void replay(ByteBuffer record, Replay redo) {
    int length = record.remaining();
    CommitFormat commit = CommitFormat.decode(record);
    if (commit.storeId() != storeId) {
      throw new CorruptionException("it belongs to another store");
    }
    if (commit.version() <= checkpointed && lastReplayed == checkpointed) {
      return; // A checkpoint that could not begin a segment has ended within this one.
    }
    bytes.addAndGet(length);
    if (commit.version() != ++lastReplayed) {
      throw new CorruptionException(
          "it has commit " + commit.version() + " instead of " + lastReplayed);
    }
    redo.add(commit.writes());
  }

  private CorruptionException mismatch(String finding, @Nullable Throwable cause) {
    return new CorruptionException(
        "the log in %s %s; restore the whole directory of the store from one backup"
            .formatted(directory, finding),
        cause);
  }

  /** Describes the incomplete record at which the replay ended, if there was one. */
  Optional<String> droppedTail() {
    return Optional.ofNullable(dropped);
  }

  /** Appends a commit, and returns the position after it. */
  long append(long version, WriteSet writes) {
    CommitFormat commit = new CommitFormat(storeId, version, writes);
    int length = commit.length();
    byte[] record = length <= spareRecord.length ? spareRecord : new byte[length];
    if (length <= MAX_SPARE_BYTES) {
      spareRecord = record;
    }
    commit.encode(ByteBuffer.wrap(record));
    long position = writable().append(record, 0, length);
    bytes.addAndGet(length);
    return position;
  }

  /** Waits for an fsync, which all waiting threads share. */
  void sync(long position) {
    try {
      writable().sync(position);
    } catch (StorageException e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Opens the next segment in advance, so that {@link #roll} holds the commit lock only briefly.
   */
  void prepare() {
    try {
      writable().prepare();
    } catch (StorageException e) {
      LOG.debug("The next segment could not be opened in advance", e);
    }
  }

  void setConservingSpace(boolean conserving) {
    writable().setConservingSpace(conserving);
  }

  private SegmentedLog writable() {
    return requireNonNull(log, "the store is read-only");
  }

  /** Begins a segment, and returns the position after all commits so far. */
  long roll() {
    try {
      writable().roll();
    } catch (StorageException e) {
      // On a full disk the checkpoint must still free pages.
      LOG.debug("The checkpoint keeps the current segment of {}", directory, e);
    }
    return writable().written();
  }

  /** Makes sure that a power loss leaves the position of a {@link #roll} to a recovery. */
  void anchor(long position) {
    if (LogPosition.offset(position) > SegmentHeader.END) {
      sync(position); // The roll has failed, so the checkpoint keeps this segment.
      manifest.raiseDurable(position);
      return;
    }
    try {
      writable().syncName(LogPosition.segment(position));
    } catch (StorageException e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Fsyncs the segment that the meta page names if it is the last one, so that a later opening
   * notices if it was emptied or truncated.
   */
  void seal() {
    if (writable().segment() == LogPosition.segment(manifest.start())) {
      sync(writable().written());
    }
  }

  /** Frees the segments before a position, and subtracts the size of the commits before it. */
  void release(long position, long releasedBytes) {
    bytes.addAndGet(-releasedBytes);
    writable().release(LogPosition.segment(position));
  }

  /** Returns the size of the commits that a recovery would replay. */
  long bytes() {
    return bytes.get();
  }

  Timing fsyncTiming() {
    return log == null ? Timing.ZERO : log.fsyncTiming();
  }

  /** Returns the failure of an fsync, or null. */
  @Nullable StorageException failure() {
    return failure;
  }

  @Override
  public void close() {
    if (log != null) {
      log.close();
    }
  }
}
