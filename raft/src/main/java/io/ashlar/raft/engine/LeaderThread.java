package io.ashlar.raft.engine;

import io.ashlar.raft.LeaderTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link LeaderTask} while this member leads. Used by the thread of the listeners. */
final class LeaderThread {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderThread.class);

  /** How long a task that has failed pauses. */
  private static final long PAUSE_MILLIS = 1_000;

  private final String name;
  private final LeaderTask task;
  private final ThreadPoolExecutor executor;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile @Nullable Thread worker;
  private @Nullable Future<?> run;

  /** The token of the present leadership, otherwise 0. Read by the thread of the task. */
  private volatile long current;

  LeaderThread(String name, LeaderTask task) {
    this.name = name;
    this.task = task;
    executor =
        new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            work -> {
              Thread thread = new Thread(work, name + "-leader");
              thread.setDaemon(true);
              worker = thread;
              return thread;
            }) {
          @Override
          protected void terminated() {
            ended.complete(true);
          }
        };
    executor.allowCoreThreadTimeOut(true);
  }

  void begin(long token) {
    current = token;
    try {
      run = executor.submit(() -> lead(token));
    } catch (RejectedExecutionException e) {
      LOG.debug("{} was closed before its task began", name);
    }
  }

  void end(long token) {
    current = 0;
    if (run != null) {
      run.cancel(true);
      run = null;
    }
  }

  /**
   * Ends the task for good. Called by any thread.
   *
   * @return completed when the task has returned; immediately for the task itself
   */
  CompletableFuture<Boolean> close() {
    boolean isTask = Thread.currentThread() == worker;
    if (current != 0 && !isTask) {
      current = 0;
      executor.shutdownNow(); // A blocked listener has kept the end from the task.
    } else {
      executor.shutdown(); // A second interrupt would disturb the task while it cleans up.
    }
    return isTask ? CompletableFuture.completedFuture(true) : ended;
  }

  /** Runs the task, again if it fails: no other member would do the work. */
  private void lead(long token) {
    try {
      while (!isDone(token) && current == token) {
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      LOG.debug("{}: the task of the leader was interrupted", name);
    }
  }

  private boolean isDone(long token) throws InterruptedException {
    try {
      task.run(token);
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception | Error e) {
      LOG.error("{}: the task of the leader has failed in term {}", name, token, e);
      return false;
    }
  }
}
