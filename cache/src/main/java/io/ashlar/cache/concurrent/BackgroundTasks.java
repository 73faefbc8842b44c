package io.ashlar.cache.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the background tasks of one cache, a limited number at a time. A task gets the context class
 * loader of the thread that submits it. Thread-safe.
 *
 * <p>The limit belongs to the cache, so a backend that hangs delays no other cache. The threads are
 * borrowed from an unbounded pool, so a thousand quiet caches need only a few. They end when they
 * are idle, and a cache needs no shutdown.
 *
 * <p>Loaders block, which rules out the common pool. They may also compute, which rules out virtual
 * threads: the JDK never preempts those, so a few refreshes would stop all others.
 */
public final class BackgroundTasks implements Executor {
  private static final int MAX_WORKERS = Math.max(16, Runtime.getRuntime().availableProcessors());

  private static final Executor THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          10,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          // A thread works for all callers, so it inherits nothing from the one that starts it.
          Thread.ofPlatform()
              .name("ashlar-cache-worker")
              .daemon()
              .inheritInheritableThreadLocals(false)
              .factory());

  private record Task(Runnable body, @Nullable ClassLoader classLoader) {}

  /** The waiting tasks. It is empty unless all workers are busy. */
  @GuardedBy("this")
  private final Queue<Task> queue = new ArrayDeque<>(0);

  @GuardedBy("this")
  private int workers;

  /** Creates an executor, which has no thread before its first task. */
  public BackgroundTasks() {}

  @Override
  public void execute(Runnable body) {
    Task task = new Task(body, Thread.currentThread().getContextClassLoader());
    synchronized (this) {
      if (workers == MAX_WORKERS) {
        queue.add(task);
        return;
      }
      workers++;
    }
    try {
      THREADS.execute(() -> work(task));
    } catch (RuntimeException | Error noThread) {
      synchronized (this) {
        workers--;
      }
      throw noThread;
    }
  }

  private void work(Task first) {
    Thread thread = Thread.currentThread();
    for (Task task = first; task != null; task = nextOrResign()) {
      thread.setContextClassLoader(task.classLoader);
      try {
        task.body.run();
      } catch (Throwable failure) { // The queued tasks depend on this worker.
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
      }
      thread.setContextClassLoader(null);
      Thread.interrupted(); // An interrupt was meant only for that task.
    }
  }

  private synchronized @Nullable Task nextOrResign() {
    Task next = queue.poll();
    if (next == null) {
      workers--;
    }
    return next;
  }
}
