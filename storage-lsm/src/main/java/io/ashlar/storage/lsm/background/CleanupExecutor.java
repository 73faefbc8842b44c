package io.ashlar.storage.lsm.background;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Disposes of resources in the background once they have no readers, so that the last reader need
 * not close files. After the store has been closed there may be no background thread, and the last
 * reader does it.
 */
public final class CleanupExecutor implements Executor, AutoCloseable {
  private final Executor executor;
  private final Queue<Runnable> pending = new ConcurrentLinkedQueue<>();

  /** Held while tasks run, so that {@link #finish} waits for them. */
  private final ReentrantLock running = new ReentrantLock();

  /**
   * Whether a drain task is queued or running. There is at most one, so a hanging disk blocks only
   * one thread.
   */
  private final AtomicBoolean isSubmitted = new AtomicBoolean();

  private volatile boolean closed;

  public CleanupExecutor(Executor executor) {
    this.executor = executor;
  }

  @Override
  public void execute(Runnable task) {
    pending.add(task);
    if (closed) {
      finish();
    } else if (isSubmitted.compareAndSet(false, true)) {
      try {
        executor.execute(this::drain);
      } catch (RejectedExecutionException | OutOfMemoryError e) {
        drain(); // For example, the executor was shut down before the store was closed.
      }
    }
  }

  private void drain() {
    do {
      try {
        finish();
      } finally {
        isSubmitted.set(false);
      }
    } while (!pending.isEmpty() && isSubmitted.compareAndSet(false, true));
  }

  /** Returns once all tasks so far have run, so that the space of their files is free. */
  public void finish() {
    running.lock();
    try {
      for (Runnable task = pending.poll(); task != null; task = pending.poll()) {
        task.run();
      }
    } finally {
      running.unlock();
    }
  }

  /** Runs the pending tasks, and makes the last reader dispose of resources from now on. */
  @Override
  public void close() {
    closed = true;
    if (!pending.isEmpty()) {
      finish();
    }
  }
}
