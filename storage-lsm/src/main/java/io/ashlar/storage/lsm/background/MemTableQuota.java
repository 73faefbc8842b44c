package io.ashlar.storage.lsm.background;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.memtable.ChunkPool;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Keeps the memtables of all stores in a budget within one limit, like RocksDB's write buffer
 * manager. A store takes memory as it is written to, and reports it to its {@link Account}.
 * Thread-safe.
 *
 * <p><b>The rules.</b> An active memtable is <i>flushable</i> unless its store is flushing already
 * or cannot flush. All other memory is on its way to the disk, or stuck.
 *
 * <ol>
 *   <li>When flushable memtables fill three quarters of the space that the other memory leaves, the
 *       largest one is flushed. A store whose flush fails or hangs is therefore skipped, and the
 *       other stores share the rest of the limit.
 *   <li>No more flushes are requested at a time than there are threads for them. The next memtable
 *       is chosen only when one of them ends, so a slow disk does not cause many tiny flushes.
 *   <li>At the limit, the writers of all stores wait.
 *   <li>If one store holds half of the limit, only its own writers wait, and it is never charged
 *       more than that half. A single store therefore cannot stop the others.
 * </ol>
 *
 * <p>A store that is alone in its budget is exempt, because its own limit on the number of
 * memtables is at least as strict. Flushed memtables that only an iterator retains do not count
 * either, or a thread could wait for its own iterator. The budget shrinks the cache by their size
 * instead.
 *
 * <p><b>Locking.</b> The lock is never held while a store is woken, because a store's executor may
 * run the flush in the calling thread.
 */
public final class MemTableQuota {
  /**
   * The memtables of one store.
   *
   * @param bytes the memory of all of them
   * @param flushableBytes the memory of the active one if it is flushable and not empty, or else 0
   * @param canFlush false if the store is closing or read-only, or pauses after a failed flush
   */
  public record Usage(long bytes, long flushableBytes, boolean canFlush) {
    public static final Usage NONE = new Usage(0, 0, false);
  }

  /** How often a waiting writer checks its own store, and wakes stores whose flush is stuck. */
  private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final double FLUSH_THRESHOLD = 0.75;

  /** Keeps idle chunks only within the part of the budget's reservation that is not in use. */
  public final ChunkPool pool = new ChunkPool(0);

  private final long limitBytes;

  /** Guards the totals, and writes to the volatile fields of the quota and of all accounts. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition memoryFreed = lock.newCondition();
  private final List<Account> accounts = new CopyOnWriteArrayList<>();

  @GuardedBy("lock")
  private long reservedBytes;

  @GuardedBy("lock")
  private long flushableBytes;

  @GuardedBy("lock")
  private int requestedFlushes;

  private volatile long usedBytes;

  public MemTableQuota(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Sets how much memory the budget withholds from the cache for memtables and idle chunks. */
  public void setReservedBytes(long bytes) {
    lock.lock();
    try {
      reservedBytes = bytes;
      pool.setMaximumIdleBytes(Math.max(0, reservedBytes - usedBytes));
    } finally {
      lock.unlock();
    }
  }

  /** Returns the memory of each store if all are equally busy. */
  public long fairBytes() {
    return limitBytes / Math.max(1, accounts.size());
  }

  /** Returns the memory that counts toward the limit. */
  public long usedBytes() {
    return usedBytes;
  }

  /** Chooses the memtables to flush, and returns their accounts. */
  @GuardedBy("lock")
  private List<Account> requestFlushes() {
    List<Account> chosen = new ArrayList<>();
    while (accounts.size() > 1
        && requestedFlushes < BackgroundThreads.MAX_FLUSH_THREADS
        && flushableBytes > 0
        && flushableBytes > FLUSH_THRESHOLD * (limitBytes - (usedBytes - flushableBytes))) {
      Account largest =
          accounts.stream().max(Comparator.comparingLong(each -> each.flushable)).orElseThrow();
      chosen.add(largest);
      largest.set(largest.used, /* nextFlushable= */ 0, /* isRequested= */ true);
    }
    return chosen;
  }

  /** One store's share of the quota. It counts from {@link #open} until {@link #close}. */
  public final class Account implements AutoCloseable {
    private final Supplier<Usage> usage;
    private final Runnable wake;
    private boolean isOpen;
    private volatile long used;
    private volatile long flushable;
    private volatile boolean isFlushRequested;

    /**
     * Creates an account.
     *
     * @param usage called under the lock, so that a report never overwrites a newer one. It must
     *     not block
     * @param wake makes the store look for a requested flush, or retry a failed one
     */
    public Account(Supplier<Usage> usage, Runnable wake) {
      this.usage = usage;
      this.wake = wake;
    }

    /** Adds the store to the quota, which may then wake it from any thread. */
    public void open() {
      change(() -> {
        accounts.add(this);
        isOpen = true;
      });
    }

    /** Reads the store's usage again, after it may have changed. */
    public void update() {
      change(() -> {});
    }

    /** Returns whether the store should flush its active memtable although it is not full. */
    public boolean isFlushRequested() {
      return isFlushRequested;
    }

    /** Ends the request for a flush, whether or not the flush has succeeded. */
    public void flushEnded() {
      change(() -> set(used, flushable, /* isRequested= */ false));
    }

    /** Returns the store's memory to the others. Idempotent. */
    @Override
    public void close() {
      change(() -> {
        accounts.remove(this);
        isOpen = false;
      });
    }

    private void change(Runnable action) {
      List<Account> chosen;
      lock.lock();
      try {
        action.run();
        Usage currentUsage = isOpen ? usage.get() : Usage.NONE;
        boolean isRequested = isFlushRequested && currentUsage.canFlush;
        long counted = Math.min(currentUsage.bytes, limitBytes / 2);
        if (counted < used || !isOpen) {
          memoryFreed.signalAll();
        }
        set(counted, isRequested ? 0 : Math.min(currentUsage.flushableBytes, counted), isRequested);
        setReservedBytes(reservedBytes); // Adapts the pool's idle limit to the new usage.
        chosen = requestFlushes();
      } finally {
        lock.unlock();
      }
      chosen.forEach(account -> account.wake.run());
    }

    @SuppressWarnings(
        "GuardedBy") // Called under the lock, also from lambdas and for other accounts.
    private void set(long nextUsed, long nextFlushable, boolean isRequested) {
      usedBytes = usedBytes + nextUsed - used;
      flushableBytes += nextFlushable - flushable;
      requestedFlushes += Boolean.compare(isRequested, isFlushRequested);
      used = nextUsed;
      flushable = nextFlushable;
      isFlushRequested = isRequested;
    }

    /** Returns whether the store may accept a write now. Takes no lock. */
    public boolean hasRoom() {
      boolean holdsHalf = used >= limitBytes / 2 && flushable == 0;
      return (usedBytes < limitBytes && !holdsHalf) || accounts.size() <= 1;
    }

    /**
     * Waits until the store may accept a write. The caller must not hold a lock.
     *
     * @param requireUsable throws an exception if the store should stop waiting
     * @return false on timeout
     * @throws StorageException if the thread was interrupted. The interrupt status is preserved
     */
    public boolean awaitRoom(Runnable requireUsable, long maxWaitNanos) {
      for (long remainingNanos = maxWaitNanos; ; remainingNanos -= RECHECK_NANOS) {
        if (awaitRoom(Math.min(remainingNanos, RECHECK_NANOS))) {
          return true;
        }
        for (Account account : accounts) {
          if (account.flushable == 0) { // With an executor, nothing else retries its failed flush.
            account.update();
            account.wake.run();
          }
        }
        if (hasRoom()) {
          return true;
        }
        requireUsable.run();
        if (remainingNanos <= RECHECK_NANOS) {
          return false;
        }
      }
    }

    private boolean awaitRoom(long nanos) {
      lock.lock();
      try {
        for (long remainingNanos = nanos; remainingNanos > 0 && !hasRoom(); ) {
          remainingNanos = memoryFreed.awaitNanos(remainingNanos);
        }
        return hasRoom();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new StorageException("interrupted while waiting for the memory budget", e);
      } finally {
        lock.unlock();
      }
    }
  }
}
