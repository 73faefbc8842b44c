package io.ashlar.cache.jcache;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the loads of {@code loadAll} in daemon threads that end when they are idle. Loaders block,
 * so the common pool is unsuitable.
 */
final class BackgroundLoads {
  private static final int THREADS = 16;
  private static final ThreadPoolExecutor POOL =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          BackgroundLoads::newThread);

  static {
    POOL.allowCoreThreadTimeOut(true);
  }

  private BackgroundLoads() {}

  /** Runs a load with the context class loader of the calling thread. */
  static void execute(Runnable load) {
    ClassLoader application = Thread.currentThread().getContextClassLoader();
    POOL.execute(() -> {
      Thread.currentThread().setContextClassLoader(application);
      try {
        load.run();
      } finally {
        Thread.currentThread().setContextClassLoader(null);
      }
    });
  }

  private static Thread newThread(Runnable worker) {
    Thread thread = new Thread(null, worker, "ashlar-jcache-loader", 0, false);
    thread.setDaemon(true);
    return thread;
  }
}
