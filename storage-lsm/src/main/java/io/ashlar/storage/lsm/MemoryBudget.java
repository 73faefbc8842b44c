package io.ashlar.storage.lsm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.lsm.background.BackgroundThreads;
import io.ashlar.storage.lsm.background.MemTableQuota;
import io.ashlar.storage.lsm.cache.BlockCache;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.state.WorkBuffers;
import io.ashlar.storage.lsm.version.DeadRanges;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A memory limit and a set of background threads that any number of stores share. The limit covers
 * the data that the stores hold in memory, written or read. Thread-safe.
 *
 * <pre>{@code
 * MemoryBudget memory = MemoryBudget.ofBytes(256 << 20);
 * LsmOptions options = LsmOptions.builder().memory(memory).build();
 * LsmStore users = LsmStore.open(one, options);
 * LsmStore events = LsmStore.open(another, options);
 * }</pre>
 *
 * <p><b>Memtables</b> get up to half of the budget, and each store takes only what it has written.
 * When that half runs short, the largest memtable is flushed. When it is used up, writers wait as
 * their {@link StallPolicy} allows. The more stores are busy, the smaller and more frequent their
 * flushes become, so allow a megabyte or more for each busy store.
 *
 * <p><b>The other half.</b> Each additional store takes about 48 KiB. Each table takes about 2.5
 * KiB and five of its keys, and the top level of its index about a ten-thousandth of its data
 * before compression. A store can have several hundred tables, so allow at least 5,000 times the
 * length of a key. Open iterators also take what they need, for data read ahead and for flushed
 * memtables that they retain. The runs of deleted keys that they remember take up to a
 * thirty-second of the budget, in equal parts for each store. The remainder is a cache of data
 * blocks, indexes and filters, shared by all stores according to use. A read-only store also takes
 * the writes that were still in its log, because it cannot flush them. Only these writes, the
 * stores themselves, their tables and their iterators can exceed the budget, and the cache is then
 * empty.
 *
 * <p><b>Threads.</b> The stores share at most four threads for flushes, three for short tasks, and
 * one more for compactions than {@link LsmOptionsBuilder#compactionThreads}. The threads end when
 * the last store is closed, so a budget need not be closed. A store with its own {@link
 * LsmOptionsBuilder#executor} does not use them. If that executor runs tasks in the calling thread,
 * the writers and threads of other stores may run its flushes, and wait for its disk.
 *
 * <p><b>Failures.</b> A store whose flushes fail or hang keeps at most four memtables or a quarter
 * of the budget, and a part of the threads. The other stores continue. If several such stores use
 * up the memtables' half or the threads, the writers of the others wait until a disk recovers, or
 * until those stores are closed. A store whose own flush has failed throws an exception instead.
 *
 * <p>A thread that still hangs when its store is closed is replaced. Until its disk responds, that
 * thread and the memory that it holds are outside the budget.
 *
 * <p><b>What is not counted:</b> batches that are being written; the part of a huge batch that
 * exceeds a quarter of the budget; the current block of an iterator or lookup in each table; and
 * the working memory of running flushes and compactions, about 64 KiB for each sorted run that they
 * read, and 500 KiB for their output. With larger values, it is two values for each run and four
 * for the output. Outside the heap, each store has a buffer of 64 KiB for its log, which is written
 * through the operating system's page cache.
 */
public final class MemoryBudget {
  static final long MIN_BYTES = 1 << 20;

  /** The objects of an open store, apart from its data. */
  private static final long STORE_BYTES = 48 << 10;

  /** Iterators may use 1/32 of the budget, across all stores, to remember runs of deleted keys. */
  private static final int DEAD_RANGES_DIVISOR = 32;

  /**
   * The limit for one store's {@link DeadRanges}, enough for a few thousand ranges. It is low
   * because each change copies the whole list of ranges.
   */
  private static final long MAX_DEAD_RANGE_BYTES = 512 << 10;

  private final long bytes;
  private final BlockCache cache;
  private final MemTableQuota quota;
  private final BackgroundThreads threads = new BackgroundThreads();
  private final WorkBuffers buffers = new WorkBuffers();

  @GuardedBy("this")
  private int stores;

  /** The memory that the stores' memtables could take if there were no quota. */
  @GuardedBy("this")
  private long wantedMemTableBytes;

  /** The memory used by open tables and iterators. */
  @GuardedBy("this")
  private long otherBytes;

  /** One for each open store. */
  @GuardedBy("this")
  private final List<DeadRanges> deadRanges = new ArrayList<>();

  private MemoryBudget(long bytes) {
    this.bytes = bytes;
    cache = new BlockCache(bytes);
    quota = new MemTableQuota(bytes / 2);
  }

  /**
   * Creates a budget for any number of stores.
   *
   * @param bytes at least 1 MiB
   * @return the budget, to be passed to {@link LsmOptionsBuilder#memory}
   * @throws IllegalArgumentException if the size is less than 1 MiB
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

  /** Adds a store with memtables of the given size, or 0 if it is read-only. */
  synchronized Share take(long bytesOfMemTable) {
    Share share = new Share(LsmOptions.MEMTABLES * bytesOfMemTable);
    stores++;
    wantedMemTableBytes += share.ownMemTableBytes;
    resize();
    return share;
  }

  /**
   * Returns the memory set aside for memtables. This is half of the budget, unless the open stores
   * are too few to use that much. The cache then gets the difference.
   */
  @GuardedBy("this")
  private long memTableBytes() {
    return Math.min(wantedMemTableBytes, bytes / 2);
  }

  /**
   * Returns the memory left for the cache. The result is negative if other uses already exceed the
   * budget.
   */
  @GuardedBy("this")
  private long bytesLeftForCache() {
    return bytes - memTableBytes() - otherBytes - Math.max(0, stores - 1) * STORE_BYTES;
  }

  @GuardedBy("this")
  private void resize() {
    cache.resize(Math.max(0, bytesLeftForCache()));
    quota.setReservedBytes(memTableBytes());
  }

  /** Gives each store an equal part, so that a store with many queues cannot starve the others. */
  @GuardedBy("this")
  private void divideDeadRangeMemory() {
    for (DeadRanges ranges : deadRanges) {
      long equalPart = bytes / DEAD_RANGES_DIVISOR / deadRanges.size();
      ranges.setMaxBytes(Math.min(equalPart, MAX_DEAD_RANGE_BYTES));
    }
  }

  @Override
  public String toString() {
    return "MemoryBudget[" + bytes + " bytes]";
  }

  /** The share of one store. */
  final class Share implements AutoCloseable {
    private final long ownMemTableBytes;

    @GuardedBy("MemoryBudget.this")
    private long ownOtherBytes;

    @GuardedBy("MemoryBudget.this")
    private boolean closed;

    @GuardedBy("MemoryBudget.this")
    private @Nullable DeadRanges ownDeadRanges;

    private Share(long ownMemTableBytes) {
      this.ownMemTableBytes = ownMemTableBytes;
    }

    /** Returns the block cache of all stores. */
    BlockCache cache() {
      return cache;
    }

    MemTableQuota quota() {
      return quota;
    }

    BackgroundThreads threads() {
      return threads;
    }

    WorkBuffers buffers() {
      return buffers;
    }

    /**
     * Creates the store's dead ranges, whose limit changes with the number of stores. Called once.
     */
    DeadRanges newDeadRanges(KeyComparator order) {
      DeadRanges ranges = new DeadRanges(order);
      synchronized (MemoryBudget.this) {
        ownDeadRanges = ranges;
        deadRanges.add(ranges);
        divideDeadRangeMemory();
      }
      return ranges;
    }

    /** Returns the current maximum size of the block cache of all stores. */
    long cacheCapacityBytes() {
      synchronized (MemoryBudget.this) {
        return Math.max(0, bytesLeftForCache());
      }
    }

    /** Updates the memory used by the store's tables and iterators, and resizes the cache. */
    void divide(long latestOtherBytes) {
      synchronized (MemoryBudget.this) {
        if (!closed) {
          otherBytes += latestOtherBytes - ownOtherBytes;
          ownOtherBytes = latestOtherBytes;
          resize();
        }
      }
    }

    /** Returns the memory to the budget. Idempotent. */
    @Override
    public void close() {
      cache.removeObsolete();
      synchronized (MemoryBudget.this) {
        if (!closed) {
          stores--;
          deadRanges.remove(ownDeadRanges);
          divideDeadRangeMemory();
          wantedMemTableBytes -= ownMemTableBytes;
          divide(0);
          closed = true;
        }
      }
    }
  }
}
