package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.log.StorageException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Orders the commits. A transaction that runs exclusively holds this lock while user code runs, so
 * each wait is bounded, and the timeout message names the thread that holds the lock. Waits ignore
 * interrupts, as the store's I/O does.
 */
final class CommitLock {
  /** How long {@link #yieldToWaiters} pauses, so that a waiting thread can take the lock. */
  private static final long HAND_OVER_NANOS = 200_000;

  private static final int MAX_SPINS = 256;

  /** Exposes the owner. */
  private static final class OwnedLock extends ReentrantLock {
    private static final long serialVersionUID = 1;

    String owner() {
      return String.valueOf(getOwner());
    }
  }

  private final OwnedLock lock = new OwnedLock();
  private final Duration maxWait;

  CommitLock(Duration maxWait) {
    this.maxWait = maxWait;
  }

  void lock() {
    // A commit holds the lock for microseconds, which is less than it takes to park and wake a
    // thread.
    for (int spins = 0; spins < MAX_SPINS && !lock.hasQueuedThreads(); spins++) {
      if (lock.tryLock()) {
        return;
      }
      Thread.onSpinWait();
    }
    boolean interrupted = false;
    try {
      while (true) {
        try {
          if (lock.tryLock(TimeUnit.NANOSECONDS.convert(maxWait), TimeUnit.NANOSECONDS)) {
            return;
          }
          throw new StorageException(
              "%s has held the commit lock for maxWait=%s. It runs a transaction alone, or the disk is slow; nothing was written"
                  .formatted(lock.owner(), maxWait),
              null);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  boolean isHeldByCurrentThread() {
    return lock.isHeldByCurrentThread();
  }

  void unlock() {
    lock.unlock();
  }

  <R extends @Nullable Object> R call(Supplier<R> action) {
    lock();
    try {
      return action.get();
    } finally {
      unlock();
    }
  }

  void run(Runnable action) {
    lock();
    try {
      action.run();
    } finally {
      unlock();
    }
  }

  /**
   * Pauses briefly if other threads are waiting. The lock is unfair, so a loop that takes it again
   * immediately would otherwise starve them.
   */
  void yieldToWaiters() {
    if (lock.hasQueuedThreads()) {
      boolean interrupted = false;
      long end = System.nanoTime() + HAND_OVER_NANOS;
      // An interrupted thread does not park. Even a cleared interrupt ends the next park at once.
      for (long remainingNanos = HAND_OVER_NANOS;
          remainingNanos > 0;
          remainingNanos = end - System.nanoTime()) {
        interrupted |= Thread.interrupted();
        LockSupport.parkNanos(remainingNanos);
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
