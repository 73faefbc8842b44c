package io.ashlar.storage.log.segment;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The position after a log's last record. The appending thread advances it, which publishes the
 * record's bytes to readers and to the thread that fsyncs them. An append takes no lock unless a
 * reader is waiting.
 */
public final class LogEnd {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private volatile long position;
  private volatile boolean isClosed;

  /** Whether a reader may be waiting. Written under the lock. */
  private volatile boolean isAwaited;

  /** Returns the position after the last record. */
  public long position() {
    return position;
  }

  void advanceTo(long next) {
    position = next;
    if (isAwaited) {
      wakeReaders();
    }
  }

  /** Waits until the log has grown beyond a position or is closed. Returns the time left. */
  public long awaitGrowth(long seen, long maxWaitNanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long remainingNanos = maxWaitNanos;
      // Set before checking the position, so that either this thread sees the append, or the
      // appending thread sees this flag.
      isAwaited = true;
      while (position <= seen && !isClosed && remainingNanos > 0) {
        remainingNanos = changed.awaitNanos(remainingNanos);
        isAwaited = true;
      }
      return remainingNanos;
    } finally {
      lock.unlock();
    }
  }

  private void wakeReaders() {
    lock.lock();
    try {
      isAwaited = false;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Throws an exception if the log is closed. */
  public void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException("the log is closed");
    }
  }

  void close() {
    isClosed = true;
    wakeReaders();
  }
}
