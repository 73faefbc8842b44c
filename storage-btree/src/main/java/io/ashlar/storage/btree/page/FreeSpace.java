package io.ashlar.storage.btree.page;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.BitSet;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Allocates addresses in the file, starting with the lowest free address. The file grows when a
 * commit creates dirty pages, not when they are written: a full disk then fails that commit, and
 * never the checkpoint that would free space. Thread-safe.
 */
@SuppressWarnings("NonAtomicVolatileUpdate") // The counts are written under the lock.
public final class FreeSpace {
  /** The minimum number of pages by which the file grows. */
  private static final int GROWTH_PAGES = 16;

  private final PageFile file;

  /** Also guards the writes of the volatile fields. */
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final BitSet used;

  @GuardedBy("lock")
  private int lowestFree;

  /** This count and the next are volatile so that statistics can read them without the lock. */
  private volatile int usedPages;

  private volatile int filePages;

  FreeSpace(PageFile file, BitSet used) {
    this.file = file;
    this.used = used;
    used.set(0, file.firstAddress());
    usedPages = used.cardinality();
    filePages = file.pageCount();
  }

  /** Grows the file until it has a number of free pages. */
  public void reserve(long pages) {
    lock.lock();
    try {
      if (filePages - usedPages < pages) {
        int count = Math.toIntExact(Math.max(usedPages + pages, (long) filePages + GROWTH_PAGES));
        file.extend(filePages, count);
        filePages = count;
      }
    } finally {
      lock.unlock();
    }
  }

  int allocate() {
    lock.lock();
    try {
      reserve(1);
      int address = used.nextClearBit(lowestFree);
      used.set(address);
      usedPages++;
      lowestFree = address + 1;
      return address;
    } finally {
      lock.unlock();
    }
  }

  void free(int address) {
    lock.lock();
    try {
      if (!used.get(address)) {
        throw new AssertionError("page " + address + " was freed twice");
      }
      used.clear(address);
      usedPages--;
      lowestFree = Math.min(lowestFree, address);
    } finally {
      lock.unlock();
    }
  }

  /** Cuts free pages off the end of the file, but keeps a number of free pages. */
  public void truncate(long keptFree) {
    lock.lock();
    try {
      int pages = (int) Math.min(filePages, Math.max(used.length(), usedPages + keptFree));
      filePages = pages;
      file.truncate(pages);
    } finally {
      lock.unlock();
    }
  }

  /** Returns a copy of the allocated addresses. */
  public BitSet used() {
    lock.lock();
    try {
      return (BitSet) used.clone();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of allocated pages, including the meta pages. */
  public int usedPages() {
    return usedPages;
  }

  /** Returns the number of pages that can be allocated without growing the file. */
  public int freePages() {
    return filePages - usedPages;
  }

  /** Returns the size of the file in pages. */
  public int filePages() {
    return filePages;
  }
}
