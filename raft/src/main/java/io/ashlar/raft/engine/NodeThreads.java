package io.ashlar.raft.engine;

import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.CallbackExecutor;
import io.ashlar.resilience.concurrent.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A node's background threads, each with its own queue. */
final class NodeThreads {
  /** The purpose of the thread that writes to the disk. */
  static final String DISK = "disk";

  private static final long CLOSE_TIMEOUT_SECONDS = 2;

  private final String name;
  private final @Nullable Function<String, Executor> suppliedExecutors;
  private final CallbackExecutor callbacks;
  private final List<OwnThread> ownedThreads = new ArrayList<>();

  NodeThreads(String name, @Nullable Function<String, Executor> suppliedExecutors) {
    this.name = name;
    this.suppliedExecutors = suppliedExecutors;
    this.callbacks =
        new CallbackExecutor(
            name, suppliedExecutors == null ? null : suppliedExecutors.apply("callbacks"));
  }

  /** Returns the executor for timeouts and for the futures of the member's client. */
  CallbackExecutor callbacks() {
    return callbacks;
  }

  /**
   * Returns the executor that the application supplied for a purpose, or else a new daemon thread.
   */
  Executor executor(String purpose) {
    if (suppliedExecutors != null) {
      return suppliedExecutors.apply(purpose);
    }
    OwnThread thread =
        new OwnThread(name + "-" + purpose, /* isInterruptible= */ !purpose.equals(DISK));
    ownedThreads.add(thread);
    return thread;
  }

  /** Ends the threads after their work, or interrupts them after a while. */
  void close() {
    ownedThreads.forEach(ThreadPoolExecutor::shutdown);
    ownedThreads.forEach(OwnThread::awaitEnd);
  }

  private static final class OwnThread extends ThreadPoolExecutor {
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    /** False for the disk thread, because an interrupt would close the files that it writes. */
    private final boolean isInterruptible;

    private volatile @Nullable Thread thread;

    OwnThread(String name, boolean isInterruptible) {
      super(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
      this.isInterruptible = isInterruptible;
      setThreadFactory(work -> {
        Thread created = Threads.daemon(name, work);
        thread = created;
        return created;
      });
    }

    @Override
    protected void terminated() {
      end.complete(true);
    }

    /**
     * Waits for termination even if the caller is interrupted, because a leader task that closes
     * its own node is interrupted by that. A callback that closes its node does not wait for
     * itself.
     */
    void awaitEnd() {
      if (Thread.currentThread() != thread
          && !Blocking.join(end.completeOnTimeout(false, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS))
          && isInterruptible) {
        shutdownNow();
      }
    }
  }
}
