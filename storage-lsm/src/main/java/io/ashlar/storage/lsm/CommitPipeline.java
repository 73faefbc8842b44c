package io.ashlar.storage.lsm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.storage.lsm.background.DiskReserve;
import io.ashlar.storage.lsm.background.Flushes;
import io.ashlar.storage.lsm.background.Maintenance;
import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.memtable.MemTable;
import io.ashlar.storage.lsm.memtable.MemoryRun;
import io.ashlar.storage.lsm.state.Health;
import io.ashlar.storage.lsm.state.MemTables;
import io.ashlar.storage.lsm.state.SequencePublisher;
import io.ashlar.storage.lsm.state.Tree;
import io.ashlar.storage.lsm.version.DeadRanges;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches to the log and the memtable.
 *
 * <p>Only the steps that must be sequential hold a lock: assigning sequence numbers, and appending
 * the batch, which is already encoded, to the log. The log therefore has the order of the sequence
 * numbers. Many threads then insert their changes into the memtable concurrently, and the changes
 * become visible in order ({@link SequencePublisher}). A write that must survive a power loss
 * finally waits for the log's next fsync, which all waiting writes share. Readers may see the write
 * before that.
 *
 * <p><b>The log comes last.</b> Everything that can fail is done before a batch is in the log, such
 * as allocating memory. Otherwise the same step would fail again whenever the store is opened.
 *
 * <p>This is the commit pipeline of Pebble (Cockroach Labs, 2020). Unlike LevelDB and RocksDB, it
 * has no leader that writes on behalf of other threads. No thread can therefore fail another's
 * write, and no thread has to be woken to continue.
 */
final class CommitPipeline {
  /**
   * The suggested delay before a retry if all memtables are full, about the duration of a flush.
   */
  static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /** Smaller batches usually fit into memory that the memtable already has. */
  private static final int SMALL_BATCH_BYTES = 32 << 10;

  /** The memory that a memtable may allocate in addition to a copy of a batch. */
  private static final int MEMTABLE_STEP_BYTES = 256 << 10;

  /**
   * Smaller batches need no memory check for their flush, because the copies of their values take
   * only a small part of the heap.
   */
  private static final long HUGE_BATCH_BYTES = Runtime.getRuntime().maxMemory() / 32;

  /** How long a requested flush waits for the lock. The budget then repeats its request. */
  private static final long LOCK_WAIT_MILLIS = 10;

  private final Tree tree;
  private final SegmentedLog log;
  private final SequencePublisher publication;
  private final Health health;
  private final MemTables memTables;
  private final long memTableBytes;
  private final LongSupplier nanoTime;
  private final Maintenance maintenance;
  private final Flushes flushes;
  private final DiskReserve reserve;
  private final WriteStalls stalls;
  private final ViewNotes notes;

  /** Runs, without the lock, after memtables have been frozen. */
  private final Runnable whenFrozen;

  /** Returns once all writes that have bypassed the log are in tables. */
  private final Runnable flushUnlogged;

  /** Orders the writes. Also guards appends to the log, and writes to the volatile fields. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The last sequence number assigned. */
  @GuardedBy("lock")
  private long lastSequence;

  /** The tree's active memtable, which receives the writes. */
  @GuardedBy("lock")
  private MemTable active;

  /** The last sequence number assigned before {@link #active} received its first write. */
  @GuardedBy("lock")
  private long activeSince;

  /** The total size of all batches. */
  @GuardedBy("lock")
  private long writtenBytes;

  /** The value of {@link #writtenBytes} at which the disk reserve is checked again. */
  @GuardedBy("lock")
  private long nextSpaceCheck = DiskReserve.CHECK_INTERVAL_BYTES;

  /**
   * The first sequence number of the last batch that bypassed the log, or 0 if none has. Read
   * without the lock.
   */
  private volatile long lastUnlogged;

  /** The position after the last write in the log, or 0 if there is none. */
  @GuardedBy("lock")
  private long lastPosition;

  /** The position after the last write that is acknowledged without an fsync, or 0. */
  @GuardedBy("lock")
  private long lastBuffered;

  /** Also read without the lock. */
  private volatile boolean closed;

  CommitPipeline(
      Tree tree,
      SegmentedLog log,
      SequencePublisher publication,
      Health health,
      MemTables memTables,
      MemTable active,
      LsmOptions options,
      Maintenance maintenance,
      Flushes flushes,
      DiskReserve reserve,
      WriteStalls stalls,
      ViewNotes notes,
      Runnable whenFrozen,
      Runnable flushUnlogged) {
    this.tree = tree;
    this.log = log;
    this.publication = publication;
    this.health = health;
    this.memTables = memTables;
    this.active = active;
    this.memTableBytes = options.memTableBytes;
    this.nanoTime = options.ticker;
    this.maintenance = maintenance;
    this.flushes = flushes;
    this.reserve = reserve;
    this.stalls = stalls;
    this.notes = notes;
    this.whenFrozen = whenFrozen;
    this.flushUnlogged = flushUnlogged;
    lastSequence = publication.visible();
    activeSince = lastSequence;
  }

  /**
   * Writes a non-empty batch. Returns when the batch is visible to readers and has the requested
   * durability.
   *
   * @param condition checked at a moment when all earlier writes are visible, and no other write
   *     can begin. It may replace the changes of the batch. Null for none
   * @return false if the condition was not fulfilled, and nothing was written
   */
  boolean commit(WriteBatch batch, WriteOptions options, @Nullable BooleanSupplier condition) {
    boolean large = batch.sizeBytes() > memTableBytes / 2;
    boolean froze = false;
    long position;
    try {
      MemTable target; // Null if the batch has its own memtable.
      long last;
      long ticket;
      boolean needsMemTable = lockWhenWritable(large, options.onStall());
      try {
        requireUsable();
        if (options.durability() != Durability.NONE) {
          // The caller has already flushed unlogged writes without the lock, but another one may
          // have arrived since.
          flushUnlogged.run();
        }
        if (condition != null) {
          publication.awaitVisible(lastSequence);
          if (!condition.getAsBoolean()) {
            return false;
          }
        }
        if (notes.needsNotes(batch)) {
          publication.awaitVisible(lastSequence);
          notes.addNotes(batch);
        }
        if (needsMemTable
            || reserve.isShort()
            || writtenBytes + batch.sizeBytes() > nextSpaceCheck) {
          requireSpace(batch);
        }
        if (needsMemTable && !large) {
          replaceActive(lastSequence);
          froze = true;
        }
        BatchFormat.putHeader(batch.bytes(), lastSequence + 1, batch.count());
        last = lastSequence + batch.count();
        if (large) {
          position = commitAlone(batch, last, options.durability());
          froze = true;
        } else {
          active.prepare();
          requireMemory(batch);
          position = append(batch, options.durability());
        }
        lastSequence = last;
        writtenBytes += batch.sizeBytes();
        target = large ? null : active;
        ticket = publication.ticket(last);
      } finally {
        lock.unlock();
      }
      apply(batch, target);
      publication.publish(ticket, last);
    } finally {
      batch.removeHidden();
      if (froze) {
        whenFrozen.run(); // Even if this write failed for lack of disk space.
      }
    }
    if (options.durability() == Durability.SYNC) {
      sync(position);
    }
    return true;
  }

  /** Rejects a batch while the disk is full, unless it contains only deletions. */
  @GuardedBy("lock")
  private void requireSpace(WriteBatch batch) {
    if (batch.onlyDeletes()) {
      return;
    }
    if (!reserve.tryHold(batch.sizeBytes())) {
      throw new StorageException(
          "the disk is full, so only deletions are accepted; free space, or delete entries and call compactRange or compact",
          null);
    }
    nextSpaceCheck = writtenBytes + DiskReserve.CHECK_INTERVAL_BYTES;
  }

  /**
   * Acquires the lock. If the active memtable is full and the maximum number of memtables is
   * waiting to be flushed, waits for a flush first. It waits without the lock, so that other
   * threads can write and close.
   *
   * @return whether the write needs a new memtable
   */
  @SuppressWarnings("GuardedBy") // It returns with the lock held, which the checker cannot follow.
  private boolean lockWhenWritable(boolean large, StallPolicy policy) {
    lock.lock();
    boolean needsMemTable = large || isFull();
    if (!needsMemTable || canFreezeMemTable()) {
      return needsMemTable;
    }
    long begin = nanoTime.getAsLong();
    do { // Another writer may take the space that a flush has freed.
      lock.unlock();
      maintenance.wake(); // A failed flush may be due for its retry.
      long left = policy.longestWaitNanos() - (nanoTime.getAsLong() - begin);
      stalls.await(
          "all memtables are waiting to be flushed",
          left,
          nanos -> maintenance.await(flushes.unlessStuck(this::canFreezeMemTable), nanos));
      lock.lock();
      needsMemTable = large || isFull();
    } while (needsMemTable && !canFreezeMemTable());
    return needsMemTable;
  }

  @GuardedBy("lock")
  private boolean isFull() {
    // On a full disk, keep the memtable small. Otherwise the log records of deletions would use up
    // the space that their flush needs.
    long limit =
        reserve.isShort()
            ? Math.min(memTableBytes, DiskReserve.CHECK_INTERVAL_BYTES)
            : memTableBytes;
    return active.bytes() >= limit || tree.needsEarlyFlush();
  }

  private boolean canFreezeMemTable() {
    return !tree.isOpen() || tree.frozen().size() < LsmOptions.MEMTABLES - 1;
  }

  boolean isClosed() {
    return closed;
  }

  void requireUsable() {
    tree.requireOpen();
    if (closed) {
      throw new IllegalStateException("the store is being closed");
    }
    health.requireWritable();
  }

  /**
   * Makes the write fail before it is in the log if there is too little memory for the memtable's
   * copy. The memory is allocated only as a test, and is free again when the memtable needs it.
   */
  @SuppressWarnings("ReachabilityFenceUsage") // It only keeps the compiler from removing this.
  private static void requireMemory(WriteBatch batch) {
    if (batch.sizeBytes() > SMALL_BATCH_BYTES) {
      byte[] copy = new byte[batch.sizeBytes() + MEMTABLE_STEP_BYTES];
      requireMemoryToFlush(batch);
      Reference.reachabilityFence(copy);
    }
  }

  /**
   * Makes the write fail if there is too little memory to flush its largest value. Such a flush
   * would fail in every later run, too, and block all writes. A flush makes three copies of a
   * value. One of them takes the place of the batch, so two are allocated here.
   */
  @SuppressWarnings("ReachabilityFenceUsage") // It only keeps the compiler from removing this.
  private static void requireMemoryToFlush(WriteBatch batch) {
    if (batch.sizeBytes() < HUGE_BATCH_BYTES) {
      return;
    }
    int largest = 0;
    BatchReader change = batch.reader();
    while (change.next()) {
      largest = Math.max(largest, change.valueLength());
    }
    Reference.reachabilityFence(new byte[2][largest + MEMTABLE_STEP_BYTES]);
  }

  /**
   * Writes a large batch into a log segment of its own, and adds it, sorted, as a frozen memtable
   * of its own. In the active memtable, the batch would displace many other writes. Its memory
   * would also stay allocated after the flush, because the memory of ordinary memtables is
   * recycled.
   */
  @GuardedBy("lock")
  private long commitAlone(WriteBatch batch, long last, Durability durability) {
    MemoryRun sorted = memTables.sort(batch.reader(), batch.sizeBytes());
    requireMemoryToFlush(batch);
    MemTable next = memTables.create();
    long segment = log.roll();
    log.prepare(); // Once the batch is in the log, the write must not fail for lack of disk space.
    long position = append(batch, durability);
    try {
      tree.freeze(sorted, lastSequence, segment);
      replaceActive(next, last);
    } catch (Throwable e) {
      health.fail("a write is in the log, but not in memory", e);
      throw e;
    }
    return position;
  }

  /** Appends a batch to the log. Returns the position after it, or 0 if it bypasses the log. */
  @GuardedBy("lock")
  private long append(WriteBatch batch, Durability durability) {
    if (durability == Durability.NONE) {
      lastUnlogged = lastSequence + 1;
      return 0;
    }
    log.reserve(batch.sizeBytes()); // If the disk is full, only this write fails.
    try {
      lastPosition = log.append(batch.bytes(), 0, batch.sizeBytes());
      if (durability == Durability.OS_BUFFERED) {
        lastBuffered = lastPosition;
      }
      return lastPosition;
    } catch (Throwable e) {
      health.fail("a write may have been partially appended to the log", e);
      throw e;
    }
  }

  private void apply(WriteBatch batch, @Nullable MemTable target) {
    try {
      if (target != null) {
        memTables.add(batch.reader(), target);
      }
      reviveRanges(batch);
    } catch (Throwable e) {
      health.fail("a write is in the log, but was only partially applied to the memtable", e);
      throw e;
    }
  }

  /**
   * Updates the dead ranges, so that no reader skips a value that is in the memtable and about to
   * become visible.
   */
  private void reviveRanges(WriteBatch batch) {
    DeadRanges dead = tree.deadRanges;
    if (dead.isEmpty()) {
      return;
    }
    BatchReader change = batch.reader();
    while (change.next()) {
      if (change.kind() != Trailer.DELETE && change.kind() != Trailer.DELETE_RANGE) {
        dead.written(change.bytes(), change.keyOffset(), change.keyLength());
      }
    }
  }

  /** Makes all earlier writes in the log survive a power loss. */
  void sync() {
    long position;
    lock.lock();
    try {
      requireUsable();
      position = lastPosition;
    } finally {
      lock.unlock();
    }
    sync(position);
  }

  private void sync(long position) {
    try {
      log.sync(position);
      if (!reserve.isShort()) { // A failed edit would stop the deletions that free space.
        tree.logSynced(position);
      }
    } catch (Throwable e) {
      health.fail("the log could not be fsynced", e);
      throw e;
    }
  }

  /**
   * Replaces the active memtable if it contains any writes.
   *
   * @return the last sequence number assigned so far
   */
  long freeze() {
    long last;
    lock.lock();
    try {
      requireUsable();
      last = lastSequence;
      if (last > activeSince) {
        replaceActive(last);
      }
    } finally {
      lock.unlock();
    }
    whenFrozen.run();
    return last;
  }

  /**
   * Frees the log's unused files. The lock protects the segment that a large batch has prepared.
   */
  void deleteSpareSegments() {
    lock.lock();
    try {
      requireUsable();
      log.deleteSpares();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Replaces the active memtable if it is the only one and contains any writes. Gives up if the
   * lock stays taken, because its holder may be waiting for the very flush that calls this method.
   */
  void tryFreeze() {
    try {
      // The first attempt succeeds even if the thread is interrupted.
      if (!lock.tryLock() && !lock.tryLock(LOCK_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    try {
      if (!closed && lastSequence > activeSince && tree.frozen().isEmpty()) {
        replaceActive(lastSequence);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Freezes the tree's active memtable, whose last sequence number is given, and activates a new
   * one. If the disk has no space for a new log segment, nothing changes.
   */
  @GuardedBy("lock")
  private void replaceActive(long last) {
    replaceActive(memTables.create(), last);
  }

  @GuardedBy("lock")
  private void replaceActive(MemTable next, long last) {
    long segment = log.roll();
    tree.freeze(next, last, segment);
    active = next;
    activeSince = last;
  }

  /** Returns the total size of all batches written. */
  long writtenBytes() {
    lock.lock();
    try {
      return writtenBytes;
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether a write after the given sequence number has bypassed the log. */
  boolean hasUnloggedAfter(long sequence) {
    return lastUnlogged > sequence;
  }

  /**
   * Rejects further writes, waits until those in progress are in the memtable, and makes all of
   * them durable. Writes in the log are synced immediately. The others become durable when they are
   * flushed, so their memtable is frozen. If the store has failed, only the log is synced.
   */
  @SuppressWarnings("GuardedBy") // The positions no longer change once the pipeline is closed.
  void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
    if (health.failure() != null) {
      log.sync(lastBuffered); // Throws if the log itself has failed before it was durable.
      return;
    }
    publication.awaitVisible(lastSequence);
    sync(lastPosition); // First, because it needs no disk space, unlike flushing the others.
    freezeUnlogged();
  }

  private void freezeUnlogged() {
    lock.lock();
    try {
      if (lastUnlogged > 0 && lastSequence > activeSince) {
        replaceActive(lastSequence);
      }
    } finally {
      lock.unlock();
    }
  }
}
