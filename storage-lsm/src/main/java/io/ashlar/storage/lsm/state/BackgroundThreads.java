package io.ashlar.storage.lsm.state;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a store that was opened without an executor: one for flushes, several for
 * compactions, and one for short tasks. They are daemon threads.
 */
public final class BackgroundThreads implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundThreads.class);
  private static final int FOR_FLUSHES_AND_SHORT_TASKS = 2;

  private final ScheduledThreadPoolExecutor threads;
  private final long longestWaitNanos;

  public BackgroundThreads(Object name, int compactionThreads, long longestWaitNanos) {
    this.longestWaitNanos = longestWaitNanos;
    threads =
        new ScheduledThreadPoolExecutor(
            FOR_FLUSHES_AND_SHORT_TASKS + compactionThreads,
            task -> {
              Thread thread = new Thread(task, "lsm " + name);
              thread.setDaemon(true);
              return thread;
            });
    threads.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
  }

  @Override
  public void execute(Runnable task) {
    threads.execute(task);
  }

  /**
   * Runs a task periodically until this object is closed. A run that fails, for example because the
   * disk is full, does not end the repetition.
   */
  public void repeat(Runnable task, long periodNanos) {
    Runnable run =
        () -> {
          try {
            task.run();
          } catch (RuntimeException | OutOfMemoryError e) {
            LOG.debug("a periodic task failed, and is retried later", e);
          }
        };
    var unused =
        threads.scheduleWithFixedDelay(run, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
  }

  /** Waits for the submitted tasks to end, up to a time limit. */
  @Override
  public void close() {
    threads.shutdown();
    try {
      if (!threads.awaitTermination(longestWaitNanos, TimeUnit.NANOSECONDS)) {
        threads.shutdownNow();
      }
    } catch (InterruptedException e) {
      threads.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
