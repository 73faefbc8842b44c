package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.table.BlockCache;

/**
 * A memory limit that several stores share. It covers the data that they hold in memory, written or
 * read.
 *
 * <pre>{@code
 * MemoryBudget memory = MemoryBudget.ofBytes(256 << 20);
 * LsmOptions options = LsmOptions.builder().memory(memory).build();
 * LsmStore users = LsmStore.open(one, options);
 * LsmStore events = LsmStore.open(another, options);
 * }</pre>
 *
 * <p>Each store reserves a fixed part for its memtables. All of these parts together may take half
 * of the budget. The indexes of tables take what they need, about 35 bytes for each block, or 1 %
 * of the data. Open iterators also take what they need, for data read ahead and for flushed
 * memtables that they retain. Filters take up to half of the rest: if they need more, those of the
 * last level are not loaded. The remainder is a block cache shared by all stores according to use.
 * A closed store returns its part. Thread-safe.
 *
 * <p>Only indexes and iterators can exceed the budget. The store then logs a warning.
 *
 * <p><b>What is not counted:</b> batches that are being written, and batches larger than half a
 * memtable until they are flushed; the current block of an iterator or lookup in each table; and
 * the working memory of flushes and compactions, about 64 KiB for each input table and 20 bytes for
 * each key of the output table. The log is written through the operating system's page cache.
 */
public final class MemoryBudget {
  static final long MIN_BYTES = 1 << 20;

  private final long bytes;
  private final BlockCache cache;

  /** The memory reserved for memtables. Guarded by this object, like the next field. */
  private long memTableBytes;

  /** The memory used by filters, indexes and open iterators. */
  private long otherBytes;

  private MemoryBudget(long bytes) {
    this.bytes = bytes;
    cache = new BlockCache(bytes);
  }

  /**
   * Creates a budget for any number of stores.
   *
   * @param bytes at least 1 MiB
   * @return the budget, to be passed to {@link LsmOptionsBuilder#memory}
   */
  public static MemoryBudget ofBytes(long bytes) {
    if (bytes < MIN_BYTES) {
      throw new IllegalArgumentException("bytes=" + bytes + ", must be >= " + MIN_BYTES);
    }
    return new MemoryBudget(bytes);
  }

  /**
   * Returns the size of the budget.
   *
   * @return the number of bytes passed to {@link #ofBytes}
   */
  public long bytes() {
    return bytes;
  }

  /** Reserves a share for a store with memtables of the given size. */
  synchronized Share take(long bytesOfMemTable) {
    long wanted = LsmOptions.MEMTABLES * bytesOfMemTable;
    if (wanted > bytes / 2 - memTableBytes) {
      throw new IllegalArgumentException(
          "memTableBytes="
              + bytesOfMemTable
              + ", must be at most "
              + (bytes / 2 - memTableBytes) / LsmOptions.MEMTABLES
              + ": other stores share the "
              + bytes
              + " bytes of memory");
    }
    memTableBytes += wanted;
    cache.resize(cacheCapacity());
    return new Share(wanted);
  }

  private long cacheCapacity() {
    return Math.max(0, left());
  }

  /** Returns the memory that is left for the cache. Negative if the others take too much. */
  private synchronized long left() {
    return bytes - memTableBytes - otherBytes;
  }

  private synchronized void change(long moreMemTableBytes, long moreOtherBytes) {
    memTableBytes += moreMemTableBytes;
    otherBytes += moreOtherBytes;
    cache.resize(cacheCapacity());
  }

  @Override
  public String toString() {
    return "MemoryBudget[" + bytes + " bytes]";
  }

  /** The share of one store. */
  final class Share implements AutoCloseable {
    private final long ownMemTableBytes;

    /** Guarded by this object, like the next field. */
    private long ownOtherBytes;

    private boolean closed;

    private Share(long ownMemTableBytes) {
      this.ownMemTableBytes = ownMemTableBytes;
    }

    /** Returns the block cache of all stores. */
    BlockCache cache() {
      return cache;
    }

    /** Returns the current maximum size of the block cache of all stores. */
    long cacheCapacityBytes() {
      return cacheCapacity();
    }

    /**
     * Returns how much memory the store's filters may take. Negative if even the indexes have too
     * little.
     *
     * @param ownIndexBytes the memory used by the indexes of the store's tables
     */
    synchronized long filterBytes(long ownIndexBytes) {
      return (left() + ownOtherBytes - ownIndexBytes) / 2;
    }

    /**
     * Updates the memory used by the store's filters, indexes and iterators, and resizes the cache
     * accordingly.
     */
    synchronized void divide(long latestOtherBytes) {
      if (!closed && latestOtherBytes != ownOtherBytes) {
        change(0, latestOtherBytes - ownOtherBytes);
        ownOtherBytes = latestOtherBytes;
      }
    }

    /** Returns the memory to the budget. Idempotent. */
    @Override
    public synchronized void close() {
      if (!closed) {
        closed = true;
        change(-ownMemTableBytes, -ownOtherBytes);
      }
    }
  }
}
