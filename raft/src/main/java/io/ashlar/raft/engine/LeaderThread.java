package io.ashlar.raft.engine;

import io.ashlar.raft.LeaderTask;
import io.ashlar.resilience.concurrent.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link LeaderTask} while this member leads. Its owner serializes {@link #setToken}. */
final class LeaderThread {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderThread.class);

  /** The delay before a failed task is restarted. */
  private static final long RESTART_DELAY_MILLIS = 1_000;

  private final String name;
  private final LeaderTask task;
  private final ThreadPoolExecutor executor;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile @Nullable Thread worker;
  private @Nullable Future<?> run;

  /**
   * The token of the current leadership, or {@link LeaderListeners#NO_TOKEN} if this member does
   * not lead. Read by the task's thread.
   */
  private volatile long currentToken;

  LeaderThread(String name, LeaderTask task) {
    this.name = name;
    this.task = task;
    // The pool has a single thread, which ends after one idle second.
    executor =
        new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            work -> {
              Thread thread = Threads.daemon(name + "-leader", work);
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

  /** Starts the task for a leadership, or interrupts it if there is no token. */
  void setToken(long token) {
    currentToken = token;
    if (run != null) {
      run.cancel(true);
      run = null;
    }
    if (token != LeaderListeners.NO_TOKEN && !executor.isShutdown()) {
      run = executor.submit(() -> lead(token));
    }
  }

  /**
   * Stops the task permanently. Called by any thread.
   *
   * @return a future that completes when the task has returned, or immediately if the task itself
   *     is the caller
   */
  CompletableFuture<Boolean> close() {
    boolean isTask = Thread.currentThread() == worker;
    executor.shutdown();
    return isTask ? CompletableFuture.completedFuture(true) : ended;
  }

  /**
   * Runs the task, and restarts it after a failure, because no other member would do the work. The
   * token decides whether the leadership has ended, because other code may interrupt the thread,
   * too.
   */
  private void lead(long token) {
    while (currentToken == token && !tryRunTask(token)) {
      Thread.interrupted(); // Clears the flag, which would cut the delay short.
      try {
        if (currentToken == token) {
          Thread.sleep(RESTART_DELAY_MILLIS);
        }
      } catch (InterruptedException e) {
        LOG.debug("{}: the delay before restarting the leader task was interrupted", name);
      }
    }
  }

  private boolean tryRunTask(long token) {
    try {
      task.run(token);
      return true;
    } catch (Throwable e) {
      if (currentToken == token) {
        LOG.error("{}: the leader task has failed in term {}", name, token, e);
      }
      return false;
    }
  }
}
