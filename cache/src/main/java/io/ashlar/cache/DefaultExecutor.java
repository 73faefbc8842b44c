package io.ashlar.cache;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Daemon threads that all caches share, and that end when they are idle. A task gets the context
 * class loader of the thread that submits it.
 *
 * <p>Loaders block, so the common pool is unsuitable: on a small machine, one hanging refresh would
 * occupy all of it.
 */
enum DefaultExecutor implements Executor {
  /** The only instance. */
  INSTANCE;

  private static final Executor THREADS = newPool();

  private static Executor newPool() {
    int size = Math.max(16, Runtime.getRuntime().availableProcessors());
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            size,
            size,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            DefaultExecutor::newThread);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /**
   * Creates a worker with the default thread group and stack size. It works for all callers, so it
   * does not inherit the thread-locals of the caller that happens to start it.
   */
  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(null, task, "ashlar-cache-worker", 0, false);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void execute(Runnable task) {
    ClassLoader application = Thread.currentThread().getContextClassLoader();
    THREADS.execute(() -> {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      thread.setContextClassLoader(application);
      try {
        task.run();
      } finally {
        thread.setContextClassLoader(before);
      }
    });
  }
}
