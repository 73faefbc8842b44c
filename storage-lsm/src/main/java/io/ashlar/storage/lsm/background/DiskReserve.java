package io.ashlar.storage.lsm.background;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.SpaceReserve;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.storage.lsm.state.Health;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.storage.lsm.state.Tree;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Decides how large the store's {@link SpaceReserve} is, and when the store may grow. Thread-safe.
 *
 * <p>A deletion needs space before it frees any: in the log, and for the tables that a compaction
 * writes. The first flush, compaction or deletion that finds the disk full frees the reserve, and
 * is retried. From then on the store accepts only deletions, until the reserve has been restored.
 *
 * <p>By default the reserve is as large as the data, up to a limit, because a compaction may have
 * to copy that much. It exists only while the disk is nearly full, so most stores never write it.
 */
public final class DiskReserve {
  /** The configured size that selects the default behavior. */
  public static final long AUTOMATIC = -1;

  /** Writers call {@link #tryHold} each time they have written this many bytes. */
  public static final int CHECK_INTERVAL_BYTES = 1 << 20;

  /** The limit of the automatic size, in memtables: enough to merge level 0 into the next level. */
  private static final int MAX_MEMTABLES = 16;

  /**
   * An alternative limit, in tables: enough for one step of a stepwise compaction. The larger of
   * the two limits applies.
   */
  private static final int MAX_TABLES = 8;

  /** Extra space for the log records of deletions, and for the writes until the next check. */
  private static final int SLACK_BYTES = 4 * CHECK_INTERVAL_BYTES;

  /** A disk is nearly full if the reserve would leave less than this. */
  private static final long MIN_FREE_BYTES = 2L << 30;

  /** How long the reserve stays released, so that the failed work can use its space. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final SpaceReserve space;
  private final SegmentedLog log;
  private final Health health;
  private final Tree tree;
  private final long configuredBytes;
  private final long memTableBytes;

  /** Returns the size of a table, which grows with the store. */
  private final LongSupplier tableBytes;

  private final LongSupplier nanoTime;

  /** Guards the reserve file, the pause, and writes to {@link #isShort}. */
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long pausedUntilNanos;

  private volatile boolean isShort;

  private final AtomicLong releases = new AtomicLong();

  public DiskReserve(
      SpaceReserve space,
      SegmentedLog log,
      Health health,
      Tree tree,
      long configuredBytes,
      long memTableBytes,
      LongSupplier tableBytes,
      LongSupplier nanoTime) {
    this.space = space;
    this.log = log;
    this.health = health;
    this.tree = tree;
    this.configuredBytes = configuredBytes;
    this.nanoTime = nanoTime;
    this.memTableBytes = memTableBytes;
    this.tableBytes = tableBytes;
    pausedUntilNanos = nanoTime.getAsLong();
  }

  /**
   * Tries to reserve enough space for the current data plus {@code addedBytes}. Returns whether the
   * store may grow.
   */
  public boolean tryHold(long addedBytes) {
    lock.lock();
    try {
      if (isShort && nanoTime.getAsLong() - pausedUntilNanos < 0) {
        return false;
      }
      setShort(
          !space.hold(configuredBytes == AUTOMATIC ? automaticBytes(addedBytes) : configuredBytes));
      return !isShort;
    } finally {
      lock.unlock();
    }
  }

  private long automaticBytes(long addedBytes) {
    long largestTable = Math.min(tableBytes.getAsLong(), tree.version().bytes());
    long maxAutomaticBytes = Math.max(MAX_MEMTABLES * memTableBytes, MAX_TABLES * largestTable);
    if (space.usableBytes() > MIN_FREE_BYTES + maxAutomaticBytes) {
      return 0;
    }
    ReadState state = tree.enter();
    try {
      long dataBytes =
          addedBytes
              + state.memTables().mapToLong(table -> table.entries.bytes()).sum()
              + state.tables.all().stream().mapToLong(table -> table.file.sizeBytes()).sum();
      return Math.min(dataBytes, maxAutomaticBytes) + SLACK_BYTES;
    } finally {
      state.leave();
    }
  }

  /** Runs some work. If it fails for lack of space, frees the reserve and runs the fallback. */
  public void runWithFallback(Runnable work, Runnable fallback) {
    try {
      work.run();
    } catch (StorageException e) {
      if (!log.isWritable() || !tryFreeAfter(e)) {
        throw e;
      }
      fallback.run();
    }
  }

  /**
   * Frees the space if a failure may be due to a full disk. Returns whether a retry is worthwhile.
   */
  public boolean tryFreeAfter(StorageException failure) {
    return health.failure() == null && SpaceReserve.mayCure(failure) && (tryFree() || isShort);
  }

  /** Frees the space. Returns false if it is free already, or there is no reserve. */
  boolean tryFree() {
    lock.lock();
    try {
      if (!space.release()) {
        return false;
      }
      pausedUntilNanos = nanoTime.getAsLong() + PAUSE_NANOS;
      setShort(true);
      releases.incrementAndGet();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Returns how often the space has been freed. */
  long releases() {
    return releases.get();
  }

  /**
   * Allows the reserve to be taken again immediately, because the work that needed its space is
   * done.
   */
  public void endPause() {
    lock.lock();
    try {
      pausedUntilNanos = nanoTime.getAsLong();
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether the reserve has been released or could not be allocated. */
  public boolean isShort() {
    return isShort;
  }

  @GuardedBy("lock")
  private void setShort(boolean value) {
    if (isShort != value) {
      isShort = value;
      log.setConservingSpace(value);
    }
  }
}
