package io.ashlar.storage.lsm.background;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon threads shared by all stores that use the same {@link
 * io.ashlar.storage.lsm.MemoryBudget} and have no executor of their own. The pools are created when
 * the first store opens, and shut down when the last one closes. Thread-safe.
 *
 * <p>There are three pools, so that a flush, for which writers wait, is never queued behind the
 * compactions of other stores. A store occupies at most one flush thread, its own number of
 * compaction threads, and two threads for short tasks. Each pool is larger than that as soon as
 * there is a second store, so a store whose disk hangs does not stop the others. If a task is still
 * blocked after its store has closed, the pool gets an extra thread until that task returns.
 */
public final class BackgroundThreads {
  static final int MAX_FLUSH_THREADS = 4;

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundThreads.class);
  private static final int MAX_SHORT_TASK_THREADS = 3;

  /** A store can run its periodic task and one cleanup task at the same time. */
  private static final int SHORT_TASKS_PER_STORE = 2;

  /** The compaction threads in addition to those that one store may occupy. */
  private static final int SPARE_COMPACTION_THREADS = 1;

  /** Null while no store uses the threads. */
  @GuardedBy("this")
  private @Nullable Pools pools;

  @GuardedBy("this")
  private int leases;

  /** Registers a store that runs at most {@code compactionThreads} compactions concurrently. */
  public synchronized Lease lease(int compactionThreads, long closeTimeoutNanos) {
    Pools current = pools == null ? new Pools() : pools;
    Lease lease = new Lease(current, closeTimeoutNanos);
    current.growFor(compactionThreads);
    pools = current;
    leases++;
    return lease;
  }

  /** Removes a store, and returns whether it was the last. */
  private synchronized boolean release() {
    if (--leases == 0) {
      pools = null;
    }
    return pools == null;
  }

  /** The threads for one kind of task. */
  private static final class Pool {
    final ScheduledThreadPoolExecutor executor;

    @GuardedBy("this")
    private int size;

    Pool(String name) {
      executor =
          new ScheduledThreadPoolExecutor(
              0,
              task -> {
                Thread thread = new Thread(task, name);
                thread.setDaemon(true);
                return thread;
              });
      executor.setRemoveOnCancelPolicy(true);
    }

    synchronized void grow(int added, int limit) {
      int growth = Math.min(added, limit - size);
      size += growth;
      addThreads(growth);
    }

    /** Compensates for a thread that is blocked in a task of a closed store. */
    void addReplacementThread() {
      addThreads(1);
    }

    void removeReplacementThread() {
      addThreads(-1);
    }

    private synchronized void addThreads(int added) {
      executor.setCorePoolSize(executor.getCorePoolSize() + added);
    }
  }

  private static final class Pools {
    final Pool flushes = new Pool("ashlar-lsm-flush");
    final Pool compactions = new Pool("ashlar-lsm-compaction");
    final Pool shortTasks = new Pool("ashlar-lsm-cleanup");

    /** The largest compaction thread count of any store so far. Guarded by the outer object. */
    private int maxCompactions;

    void growFor(int compactionThreads) {
      // A single store needs only one thread for short tasks, because it can block no other store.
      boolean isFirstStore = maxCompactions == 0;
      shortTasks.grow(isFirstStore ? 1 : SHORT_TASKS_PER_STORE, MAX_SHORT_TASK_THREADS);
      maxCompactions = Math.max(maxCompactions, compactionThreads);
      compactions.grow(compactionThreads, maxCompactions + SPARE_COMPACTION_THREADS);
      flushes.grow(1, MAX_FLUSH_THREADS);
    }

    /** Waits for the submitted tasks to end, up to a time limit, and interrupts the rest. */
    void shutDown(long maxWaitNanos) throws InterruptedException {
      List<Pool> all = List.of(flushes, compactions, shortTasks);
      all.forEach(pool -> pool.executor.shutdown());
      for (Pool pool : all) {
        if (!pool.executor.awaitTermination(maxWaitNanos / all.size(), TimeUnit.NANOSECONDS)) {
          pool.executor.shutdownNow();
        }
      }
    }
  }

  /** One store's use of the threads. */
  public final class Lease implements AutoCloseable {
    private final Pools shared;
    private final long closeTimeoutNanos;

    private final ReentrantLock lock = new ReentrantLock();

    /** The pool of each task that is running. */
    @GuardedBy("lock")
    private final List<Pool> running = new ArrayList<>();

    /** Whether {@link #close} has stopped waiting, and added a thread for each running task. */
    @GuardedBy("lock")
    private boolean isAbandoned;

    private final Condition taskEnded = lock.newCondition();
    private volatile @Nullable Future<?> periodic;
    private volatile boolean closed;

    private Lease(Pools shared, long closeTimeoutNanos) {
      this.shared = shared;
      this.closeTimeoutNanos = closeTimeoutNanos;
    }

    public Executor flushes() {
      return executor(shared.flushes);
    }

    public Executor compactions() {
      return executor(shared.compactions);
    }

    public Executor shortTasks() {
      return executor(shared.shortTasks);
    }

    private Executor executor(Pool pool) {
      return task -> pool.executor.execute(() -> runUnlessClosed(pool, task));
    }

    /**
     * Runs the store's one periodic task until this lease is closed. A run that fails, for example
     * because the disk is full, does not cancel later runs.
     */
    public void repeat(Runnable task, long periodNanos) {
      Pool pool = shared.shortTasks;
      periodic =
          pool.executor.scheduleWithFixedDelay(
              () -> runUnlessClosed(pool, task), periodNanos, periodNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Runs a task, or drops it if the lease is closed. Dropping is safe, because a store stops its
     * jobs and runs its pending cleanup before it closes the lease.
     */
    private void runUnlessClosed(Pool pool, Runnable task) {
      lock.lock();
      try {
        if (closed) {
          return;
        }
        running.add(pool);
      } finally {
        lock.unlock();
      }
      try {
        task.run();
      } catch (RuntimeException | OutOfMemoryError e) {
        LOG.debug("a background task failed", e);
      } finally {
        end(pool);
      }
    }

    private void end(Pool pool) {
      lock.lock();
      try {
        running.remove(pool);
        if (isAbandoned) {
          pool.removeReplacementThread();
        }
        taskEnded.signalAll();
      } finally {
        lock.unlock();
      }
    }

    /**
     * Drops the store's queued tasks, and waits up to the close timeout for the running ones. The
     * last lease also shuts down the pools. Must be called once.
     */
    @Override
    public void close() {
      closed = true;
      Future<?> scheduled = periodic;
      if (scheduled != null) {
        scheduled.cancel(false);
      }
      try {
        if (release()) {
          shared.shutDown(closeTimeoutNanos);
        } else {
          awaitOrAbandonTasks();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void awaitOrAbandonTasks() throws InterruptedException {
      lock.lock();
      try {
        try {
          for (long left = closeTimeoutNanos; left > 0 && !running.isEmpty(); ) {
            left = taskEnded.awaitNanos(left);
          }
        } finally {
          isAbandoned = true;
          running.forEach(Pool::addReplacementThread);
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
