package io.ashlar.storage.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares one fsync among all threads that wait for the log to become durable (group commit: DeWitt
 * et al., "Implementation Techniques for Main Memory Database Systems", 1984).
 *
 * <p>A thread that finds no fsync in progress becomes the leader and fsyncs everything written so
 * far. The other threads wait. If a waiter's record was written too late for that fsync, one of
 * these waiters leads the next one. No thread depends on another's success: after an fsync, whether
 * it succeeded or failed, the leader wakes every waiter whose outcome is decided and one of the
 * remaining ones. A woken thread checks for itself whether it is done or has to fsync.
 *
 * <p>No wake-up is lost. A waiter enqueues itself <em>before</em> its last attempt to take the
 * lock. If that attempt fails, the lock's holder has yet to release the lock, and it scans the
 * queue after doing so.
 *
 * <p>If each fsync began immediately, busy threads would form two groups that take turns, and each
 * call would wait for two fsyncs. A call therefore begins with a {@link YieldingWait}, until the
 * threads that the last fsync released have called again. If only one thread uses the log, it has
 * no other callers to wait for and fsyncs immediately. A yielding thread holds no lock and is not
 * in the queue, so it delays no other thread if it loses its processor.
 *
 * <p>Thread-safe.
 */
final class GroupCommit {
  private record Waiter(Thread thread, long position) {}

  private final LongSupplier force;
  private final YieldingWait yieldingWait;

  /** Held while an fsync runs, and by {@link #exclusively}. */
  private final ReentrantLock forcing = new ReentrantLock();

  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  /** The number of calls that have begun to wait. It affects only when an fsync begins. */
  private final AtomicLong calls = new AtomicLong();

  /** The position up to which the log is durable. Written by the holder of {@link #forcing}. */
  private volatile long synced;

  private volatile @Nullable Throwable failure;
  private volatile boolean closed;

  /** The value of {@link #calls} when the last fsync began. */
  @GuardedBy("forcing")
  private long servedCalls;

  /**
   * The value that {@link #calls} is expected to reach once every thread that the last fsync
   * released has called again.
   */
  private volatile long expectedCalls;

  /**
   * Creates a group commit.
   *
   * @param synced the position up to which the log is durable
   * @param force makes everything written so far durable and returns the position up to which it
   *     did. It is called by one thread at a time, and never again once it has thrown
   * @param yieldingWait how threads wait before they fsync or park
   */
  GroupCommit(long synced, LongSupplier force, YieldingWait yieldingWait) {
    this.synced = synced;
    this.force = force;
    this.yieldingWait = yieldingWait;
  }

  /** Returns the position up to which the log is durable. */
  long synced() {
    return synced;
  }

  /**
   * Waits until the log is durable up to a position that has been written.
   *
   * @throws StorageException if an fsync failed before that
   * @throws IllegalStateException if the log was closed before that
   */
  void await(long position) {
    if (synced >= position) {
      return;
    }
    calls.getAndIncrement();
    if (!isTimeToForce()) {
      yieldingWait.until(() -> synced >= position || isTimeToForce());
    }
    leadOrFollow(position);
  }

  private boolean isTimeToForce() {
    return !forcing.isLocked() && calls.get() >= expectedCalls;
  }

  private void leadOrFollow(long position) {
    boolean queued = false;
    boolean interrupted = false;
    try {
      while (synced < position) {
        requireUsable();
        if (forcing.tryLock()) {
          lead(position);
        } else if (!queued) {
          waiters.add(new Waiter(Thread.currentThread(), position));
          queued = true;
        } else {
          LockSupport.park(this);
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Prevents further fsyncs, after a step that was neither completed nor undone. Does not allocate.
   */
  void fail(Throwable cause) {
    failure = cause;
  }

  /** Returns whether further records can become durable. */
  boolean isUsable() {
    return failure == null && !closed;
  }

  /** Throws an exception if no further record can become durable. */
  void requireUsable() {
    if (closed) {
      throw new IllegalStateException("the log is closed");
    }
    if (failure != null) {
      throw new StorageException(
          "an fsync or another step of the log failed, and it accepts no more writes", failure);
    }
  }

  private void lead(long position) {
    try {
      if (synced < position && isUsable()) {
        forceGroup();
      }
    } catch (Throwable e) {
      failure = e;
    } finally {
      forcing.unlock();
      wake();
    }
  }

  @GuardedBy("forcing")
  private void forceGroup() {
    long served = calls.get();
    long durable = force.getAsLong();
    expectedCalls = calls.get() + (served - servedCalls);
    servedCalls = served;
    synced = durable; // Last, because the released threads call again and change the count.
  }

  private void wake() {
    Waiter next = null;
    for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
      Waiter waiter = all.next();
      if (waiter.position <= synced || !isUsable()) {
        all.remove();
        LockSupport.unpark(waiter.thread);
      } else if (next == null) {
        next = waiter;
      }
    }
    if (next != null) {
      LockSupport.unpark(next.thread);
    }
  }

  /** Runs an action while no fsync is in progress. */
  void exclusively(Runnable action) {
    forcing.lock();
    try {
      action.run();
    } finally {
      forcing.unlock();
      wake();
    }
  }

  /** Waits for the fsync in progress, if any, and prevents new ones. Idempotent. */
  void close() {
    exclusively(() -> closed = true);
  }
}
