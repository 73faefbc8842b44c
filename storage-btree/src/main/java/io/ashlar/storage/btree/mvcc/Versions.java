package io.ashlar.storage.btree.mvcc;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.Pager;
import io.ashlar.storage.log.StorageException;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the retained versions, and reclaims pages that none of them references. Thread-safe;
 * retaining and releasing take no lock.
 *
 * <p>A page is live from the commit that creates it until the commit that replaces it. LMDB keeps
 * every page that was replaced after its oldest reader began, so one reader makes the file grow
 * with each commit. Here a page is kept only while a version <em>in which it was live</em> is
 * retained, as with the dead lists of ZFS. A replaced page is in the garbage list of the newest
 * retained version that reaches it. When that version is released, the page moves to the next older
 * version if it already existed in that version, and is reclaimed otherwise. The last checkpoint
 * retains its version like any reader.
 */
@SuppressWarnings("NonAtomicVolatileUpdate") // The count is written under the lock.
final class Versions {
  private final Pager pager;
  private final AtomicReference<Version> visible;
  private final Queue<Version> released = new ConcurrentLinkedQueue<>();

  /** Guards the links and the garbage of all versions. */
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The newest version. Its committer holds a reference to it, which {@link #visible} takes over
   * when the version is published.
   */
  private volatile Version latest;

  private volatile long garbagePages;
  private volatile @Nullable Throwable failure;

  Versions(Version first) {
    pager = first.tree.pager();
    latest = first;
    visible = new AtomicReference<>(first);
  }

  /**
   * Returns the last commit, which may not be durable yet. Only the holder of the commit lock may
   * read its pages.
   */
  Version latest() {
    return latest;
  }

  long visibleNumber() {
    return requireNonNull(visible.get()).number;
  }

  Version retainVisible() {
    Version version;
    do {
      version = requireNonNull(visible.get());
    } while (!version.tryRetain());
    return version;
  }

  Version retainLatest() {
    Version version;
    do {
      version = latest;
    } while (!version.tryRetain());
    return version;
  }

  /** Adds a reference to each version that is still in use, and returns them, newest first. */
  List<Version> retainAll() {
    lock.lock();
    try {
      return Stream.iterate(latest, Objects::nonNull, version -> version.older)
          .filter(Version::tryRetain)
          .toList();
    } finally {
      lock.unlock();
    }
  }

  void release(Version version) {
    if (version.references.decrementAndGet() == 0) {
      try {
        released.add(version);
      } catch (OutOfMemoryError e) {
        failure = e;
      }
    }
  }

  /** Appends a version that replaces some pages of the latest one. */
  void add(Version next, List<Page> replaced) {
    lock.lock();
    try {
      latest.garbage.addAll(replaced);
      garbagePages += replaced.size();
      latest.newer = next;
      next.older = latest;
      latest = next;
      reclaim();
    } finally {
      lock.unlock();
    }
  }

  /** Makes a version visible unless a newer one is, and takes over the caller's reference. */
  void publish(Version version) {
    Version before = visible.getAndUpdate(old -> old.number < version.number ? version : old);
    release(before.number < version.number ? before : version);
  }

  /**
   * Processes the garbage of released versions. {@link #release} only queues a version, so that
   * readers need not do this work.
   */
  void reclaim() {
    if (released.isEmpty()) {
      return;
    }
    lock.lock();
    try {
      for (Version version; failure == null && (version = released.poll()) != null; ) {
        unlink(version);
      }
    } catch (Throwable e) {
      failure = e;
      throw e;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void unlink(Version version) {
    Version older = version.older;
    for (Page page : version.garbage) {
      if (older != null && page.born() <= older.number) {
        older.garbage.add(page);
      } else {
        pager.reclaim(page);
        garbagePages--;
      }
    }
    version.garbage.clear();
    requireNonNull(version.newer).older = older;
    if (older != null) {
      older.newer = version.newer;
    }
    version.older = null;
    version.newer = null;
  }

  /**
   * Returns the addresses of all allocated pages, except for pages that are reachable only from
   * versions older than {@code first}.
   */
  BitSet addressesSince(Version first) {
    lock.lock();
    try {
      if (failure != null) {
        throw new StorageException(
            "the reclamation of pages has failed; reopen the store", failure);
      }
      BitSet used = pager.space().used();
      for (Version version = first.older; version != null; version = version.older) {
        version.garbage.stream()
            .mapToInt(Page::address)
            .filter(a -> a != Page.NO_ADDRESS)
            .forEach(used::clear);
      }
      return used;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the error that has left a version half reclaimed, or null. After such an error, no
   * space map may be written.
   */
  @Nullable Throwable failure() {
    return failure;
  }

  long garbagePages() {
    return garbagePages;
  }
}
