package io.ashlar.storage.btree.page;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory of all pages. Clean pages may use the memory that dirty pages do not need, and
 * are evicted by the CLOCK algorithm. A hit writes at most one flag, and a miss takes no lock.
 * Thread-safe.
 */
public final class PageCache {
  /** The memory of a page's object headers, and of its node in the CLOCK queue. */
  private static final int PAGE_OVERHEAD = 64;

  /** The memory for each child of an inner page: a {@link Page} and the pointer to it. */
  private static final int CHILD_BYTES = 52;

  /** The queue is purged once its stale nodes outnumber the clean pages by more than this. */
  private static final int MIN_STALE_NODES = 1024;

  /** A full cache admits one in this many runs of pages. */
  private static final int ADMISSION_INTERVAL = 17;

  private final long maxBytes;
  private final AtomicLong offeredRuns = new AtomicLong();
  private final Queue<Page> clock = new ConcurrentLinkedQueue<>();
  private final AtomicLong cleanBytes = new AtomicLong();
  private final AtomicLong cleanPages = new AtomicLong();
  private final AtomicLong dirtyBytes = new AtomicLong();
  private final AtomicLong dirtyPages = new AtomicLong();

  /**
   * An upper bound for the number of stale nodes in {@link #clock}. A node is stale if its page has
   * already been reclaimed.
   */
  private final AtomicLong staleNodes = new AtomicLong();

  PageCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns the bytes that the content of a page takes on the heap. */
  public static int weight(Object content) {
    return PAGE_OVERHEAD
        + (content instanceof Branch branch
            ? branch.separators().length + CHILD_BYTES * branch.children().length
            : ((byte[]) content).length);
  }

  /**
   * Returns whether to cache a run of a large value's pages. Values that are read once would
   * displace many pages each, whereas one that is read often is soon admitted.
   */
  boolean admitsRun(long bytes) {
    return cleanBytes.get() + dirtyBytes.get() + 2 * bytes <= maxBytes
        || offeredRuns.incrementAndGet() % ADMISSION_INTERVAL == 0;
  }

  void addDirty(Object content) {
    dirtyPages.incrementAndGet();
    dirtyBytes.addAndGet(weight(content));
    evict();
  }

  void removeDirty(Object content) {
    dirtyPages.decrementAndGet();
    dirtyBytes.addAndGet(-weight(content));
  }

  void addClean(Page page, Object content) {
    cleanPages.incrementAndGet();
    cleanBytes.addAndGet(weight(content));
    clock.add(page);
    evict();
  }

  /** Accounts for a clean page that was reclaimed before it was evicted. */
  void removeClean(Object content) {
    subtract(content);
    if (staleNodes.incrementAndGet() > cleanPages.get() + MIN_STALE_NODES) {
      staleNodes.set(0);
      clock.removeIf(page -> page.content == null);
    }
  }

  private void subtract(Object content) {
    cleanPages.decrementAndGet();
    cleanBytes.addAndGet(-weight(content));
  }

  private void evict() {
    // Bounded, because readers can set the reference bits as fast as this thread clears them.
    long secondChances = cleanPages.get();
    Page page;
    while (cleanBytes.get() + dirtyBytes.get() > maxBytes && (page = clock.poll()) != null) {
      if (page.referenced && secondChances-- > 0) {
        page.referenced = false;
        clock.add(page);
      } else {
        Object content = page.unload();
        if (content != null) {
          subtract(content);
        }
      }
    }
  }

  long maxBytes() {
    return maxBytes;
  }

  /** Returns the memory of the pages that are also in the file. */
  public long cleanBytes() {
    return cleanBytes.get();
  }

  /** Returns the memory of the pages that have not been written. */
  public long dirtyBytes() {
    return dirtyBytes.get();
  }

  /** Returns the number of pages that have not been written. */
  public long dirtyPages() {
    return dirtyPages.get();
  }
}
