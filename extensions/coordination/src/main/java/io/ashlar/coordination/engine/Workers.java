package io.ashlar.coordination.engine;

import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.resilience.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of one coordinator: a timer that never blocks, and a thread for each task that may
 * block. A hanging request or listener therefore delays no other renewal. Thread-safe.
 */
final class Workers {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
  private static final Backoff BACKOFF =
      Backoff.equalJitter(Duration.ofMillis(10), Duration.ofSeconds(1));

  private final ScheduledThreadPoolExecutor timer;
  private final ExecutorService pool;

  Workers(String name) {
    ThreadFactory threads = Threads.daemonFactory("ashlar-coordination-" + name);
    timer = new ScheduledThreadPoolExecutor(1, threads);
    timer.setRemoveOnCancelPolicy(true);
    pool = Executors.newCachedThreadPool(threads);
  }

  /** Runs a task that may block, and logs whatever it throws. Does nothing after {@link #close}. */
  Task run(Runnable work) {
    Task task = new Task(new FutureTask<>(() -> runLogged(work), true));
    try {
      pool.execute(task.future);
    } catch (RejectedExecutionException e) {
      task.interrupt();
    }
    return task;
  }

  private static void runLogged(Runnable work) {
    try {
      work.run();
    } catch (Throwable e) {
      LOG.error("a listener or background task has failed", e);
    }
  }

  /** Runs a listener that must not be skipped. After {@link #close}, it runs in this thread. */
  void announce(Runnable listener) {
    if (run(listener).future.isCancelled()) {
      runLogged(listener);
    }
  }

  /** A task that was started. */
  record Task(FutureTask<Boolean> future) {
    void interrupt() {
      future.cancel(true);
    }
  }

  /** Repeats a task that does not block. */
  Future<?> tick(Runnable task, long nanos) {
    try {
      return timer.scheduleWithFixedDelay(task, nanos, nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(false);
    }
  }

  /** Repeats a task that may block, never concurrently with itself. */
  Future<?> repeat(Runnable task, long nanos) {
    AtomicBoolean isRunning = new AtomicBoolean();
    Runnable once =
        () -> {
          try {
            task.run();
          } finally {
            isRunning.set(false);
          }
        };
    return tick(
        () -> {
          if (!isRunning.getAndSet(true)) {
            run(once);
          }
        },
        nanos);
  }

  /**
   * Runs clean-up tasks concurrently, and waits for a limited time. Neither an interrupt nor the
   * deadline of the caller stops them.
   */
  void cleanUp(List<Runnable> work, Duration maxWait) {
    long end = System.nanoTime() + maxWait.toNanos();
    boolean wasInterrupted = false;
    for (Task task : work.stream().map(this::run).toList()) {
      while (!task.future.isDone() && end - System.nanoTime() > 0) {
        try {
          Blocking.get(task.future, end - System.nanoTime());
        } catch (InterruptedException e) {
          wasInterrupted = true;
        } catch (ExecutionException | TimeoutException e) {
          LOG.warn("closing did not finish within {}; leases will expire instead", maxWait);
        }
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the threads once their tasks are done. */
  void close() {
    timer.shutdownNow();
    pool.shutdown();
  }

  /** Returns the pause before a retry; retries are counted from 0. */
  static long backoffNanos(int retry) {
    return BACKOFF.nanos(retry + 1, 0, ThreadLocalRandom.current());
  }
}
