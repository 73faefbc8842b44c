package io.ashlar.cache.task;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The executor of {@link CompletableFuture}, with the context class loader of the thread that
 * submits a task. Threads of the common pool have the system class loader, which does not see the
 * application in an executable jar or a servlet container.
 */
public enum DefaultExecutor implements Executor {
  /** The only instance. */
  INSTANCE;

  /**
   * The time after which a task that has not started counts as lost. Any executor may drop a task
   * without an exception.
   */
  public static final long LOST_AFTER_NANOS = 10_000_000_000L;

  @Override
  public void execute(Runnable task) {
    ClassLoader application = Thread.currentThread().getContextClassLoader();
    new CompletableFuture<Void>()
        .defaultExecutor()
        .execute(() -> {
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
