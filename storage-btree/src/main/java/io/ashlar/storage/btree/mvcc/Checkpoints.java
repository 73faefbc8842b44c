package io.ashlar.storage.btree.mvcc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.btree.VerificationReport;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.cow.TreeCheck;
import io.ashlar.storage.btree.page.MetaCopies;
import io.ashlar.storage.btree.page.MetaPage;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageWriter;
import io.ashlar.storage.btree.page.Pager;
import io.ashlar.storage.btree.page.SpaceMapFormat;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.timing.TimingCounter;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Makes the latest version durable in the data file (shadow paging: Lorie, 1977). Thread-safe.
 *
 * <ol>
 *   <li>Under the commit lock: retain the version, and begin a log segment.
 *   <li>While commits continue: write the dirty pages and the space map to free addresses.
 *   <li>Fsync the segment's name, and the data file. Write one meta page; fsync; write the other;
 *       fsync.
 *   <li>Release the previous checkpoint's pages, and the older log segments.
 * </ol>
 *
 * <p>A page that is reachable from a meta page is never overwritten, so there are no torn pages to
 * repair. The dirty pages of open snapshots are written too, because only then can they be evicted.
 */
final class Checkpoints {
  /**
   * While durable commits are running, the data file is fsynced whenever this many bytes have been
   * written. Otherwise an fsync of the log could queue behind all writes of the checkpoint.
   */
  private static final int FSYNC_INTERVAL_BYTES = 512 << 10;

  private final Pager pager;
  private final Versions versions;
  private final TimingCounter timing = new TimingCounter();

  /** The memory of dirty pages above which commits {@linkplain #spill spill} their new pages. */
  private final long spillBytes;

  /** Serializes checkpoints and spills. A thread that also needs the commit lock takes it first. */
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final PageWriter writer;

  @GuardedBy("lock")
  private long unsyncedBytes;

  @GuardedBy("lock")
  private long lastSyncPosition;

  /** The version of the last checkpoint, which stays retained until the next checkpoint. */
  @GuardedBy("lock")
  private Version durable;

  @GuardedBy("lock")
  private SpaceMapFormat.SpaceMap map;

  private volatile @Nullable Throwable failure;

  Checkpoints(Versions versions, SpaceMapFormat.SpaceMap map, long memoryBytes) {
    this.versions = versions;
    this.map = map;
    durable = versions.retainLatest();
    pager = durable.tree.pager();
    writer = new PageWriter(pager, this::onWritten);
    spillBytes = memoryBytes / 4 * 3;
  }

  /**
   * Writes a commit's new page to the file early if dirty pages take too much memory. It first
   * waits for a checkpoint in progress, which stalls the commit. The page is not reachable from a
   * meta page, so there is nothing to undo after a crash.
   */
  void spill(Page page) {
    if (pager.cache().dirtyBytes() <= spillBytes) {
      return;
    }
    lock.lock();
    try {
      requireNoFailure();
      if (pager.cache().dirtyBytes() > spillBytes) {
        writer.write(page);
      }
    } catch (Error e) {
      failure = e;
      throw e;
    } finally {
      lock.unlock();
    }
  }

  @SuppressWarnings("GuardedBy") // The writer calls it, and is only used under the lock.
  private void onWritten(int bytes) {
    unsyncedBytes += bytes;
    long syncPosition = versions.latest().syncPosition;
    if (unsyncedBytes >= FSYNC_INTERVAL_BYTES && syncPosition != lastSyncPosition) {
      unsyncedBytes = 0;
      lastSyncPosition = syncPosition;
      try {
        pager.file().force();
      } catch (StorageException e) {
        failure = e;
        throw e;
      }
    }
  }

  /**
   * Takes a checkpoint unless the last one is current. The caller holds the commit lock.
   *
   * @param commitsMayContinue is run exactly once, when the commit lock is no longer needed
   */
  void take(RedoLog log, Runnable commitsMayContinue) {
    List<Version> retained = List.of();
    lock.lock();
    try {
      long beginNanos = System.nanoTime();
      long position;
      long logBytes = log.bytes();
      try {
        requireNoFailure();
        if (durable.number == versions.latest().number) {
          return;
        }
        lastSyncPosition = versions.latest().syncPosition;
        position = log.roll();
        retained = versions.retainAll();
      } finally {
        commitsMayContinue.run();
      }
      retained.forEach(version -> writer.write(version.tree.root()));
      log.anchor(position);
      commit(retained.get(0), position);
      log.release(position, logBytes);
      timing.add(System.nanoTime() - beginNanos);
    } catch (Error e) {
      failure = e; // I/O failures are undone where they occur, but an error can strike anywhere.
      throw e;
    } finally {
      try {
        release(retained);
      } finally {
        lock.unlock();
      }
    }
  }

  private void release(List<Version> retained) {
    try {
      retained.forEach(versions::release);
      versions.reclaim();
    } catch (Error e) {
      failure = e;
      throw e;
    }
  }

  @GuardedBy("lock")
  private void commit(Version version, long logPosition) {
    BitSet listed = versions.addressesSince(version);
    map.pages().forEach(page -> listed.clear(page.address()));
    SpaceMapFormat.SpaceMap nextMap = SpaceMapFormat.write(pager.file(), pager.space(), listed);
    MetaCopies meta = pager.file().meta();
    MetaPage next =
        meta.committed()
            .next(version.number, logPosition, version.tree.root(), nextMap.pages().get(0));
    version.references.incrementAndGet(); // Even a failed write may have reached the disk.
    try {
      meta.commit(next);
    } catch (StorageException e) {
      failure = e;
      throw e;
    }
    versions.release(durable);
    map.pages().forEach(pager::reclaim);
    durable = version;
    map = nextMap;
  }

  private void requireNoFailure() {
    if (failure != null) {
      throw new StorageException("an earlier checkpoint has failed; reopen the store", failure);
    }
  }

  /** Verifies the last checkpoint as it is stored on disk. Commits and checkpoints can continue. */
  VerificationReport verify() {
    Version retained;
    MetaPage stored;
    SpaceMapFormat.SpaceMap storedMap;
    int filePages;
    int usedPages;
    lock.lock();
    try {
      stored = pager.file().meta().verify();
      storedMap = SpaceMapFormat.read(pager.file(), stored.spaceMap());
      filePages = pager.space().filePages();
      usedPages = pager.space().usedPages();
      retained = durable;
      retained.references.incrementAndGet();
    } finally {
      lock.unlock();
    }
    try {
      PageTree tree = new PageTree(pager, stored.root());
      int treePages = TreeCheck.run(tree, storedMap.listed());
      int metadataPages = pager.file().firstAddress() + storedMap.pages().size();
      return new VerificationReport(
          TreeCheck.userEntries(tree),
          tree.height(),
          treePages,
          metadataPages,
          usedPages - treePages - metadataPages,
          filePages - usedPages);
    } finally {
      versions.release(retained);
    }
  }

  /**
   * Waits up to {@code maxNanos} until no checkpoint is running. An interrupt ends the wait, and
   * the interrupt status is preserved.
   */
  void awaitIdle(long maxNanos) {
    try {
      if (lock.tryLock(maxNanos, TimeUnit.NANOSECONDS)) {
        lock.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits until no checkpoint is running. */
  @SuppressWarnings("LockNotBeforeTry") // Nothing runs under the lock.
  void awaitIdle() {
    lock.lock();
    lock.unlock();
  }

  /** Returns whether a checkpoint may be running. None can start without the commit lock. */
  boolean isBusy() {
    return lock.isLocked();
  }

  Timing timing() {
    return timing.get();
  }

  long count() {
    return pager.file().meta().committed().checkpoint();
  }

  /** Returns the failure of a step that could not be undone, or null. */
  @Nullable Throwable failure() {
    return failure;
  }
}
