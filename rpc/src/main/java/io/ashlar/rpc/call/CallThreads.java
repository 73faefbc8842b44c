package io.ashlar.rpc.call;

import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates the default threads for handlers and callbacks, which may block. */
public final class CallThreads {
  private static final int THREADS = 64;

  /** With those that wait. Beyond it, a thread that waits is not replaced. */
  private static final int MAX_THREADS = 10_000;

  private static final int IDLE_SECONDS = 10;

  private CallThreads() {}

  /**
   * Returns an executor that adds threads as long as all are busy, up to {@value #THREADS}. Tasks
   * begin in the order in which they came.
   *
   * <p>A thread that waits for a call or for a future is replaced meanwhile. Otherwise handlers
   * that call their own server, or each other's, could occupy all threads, and the calls that they
   * wait for would find none. The pool cannot notice other reasons to wait, such as locks.
   *
   * <p>The threads have the class loader of this module. They would otherwise have the system's,
   * which does not know the libraries of an application that is started from a single jar.
   */
  public static Executor create(String name) {
    AtomicInteger number = new AtomicInteger();
    return new ForkJoinPool(
        THREADS,
        pool -> {
          ForkJoinWorkerThread thread =
              ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
          thread.setName(name + "-" + number.incrementAndGet());
          thread.setContextClassLoader(CallThreads.class.getClassLoader());
          return thread;
        },
        null,
        true,
        0,
        MAX_THREADS,
        THREADS,
        pool -> true, // at the limit, a thread waits without a replacement instead of failing
        IDLE_SECONDS,
        TimeUnit.SECONDS);
  }

  /** Waits in the current thread, and has it replaced if it belongs to a {@link ForkJoinPool}. */
  public static void await(ForkJoinPool.ManagedBlocker blocker) throws InterruptedException {
    try {
      ForkJoinPool.managedBlock(blocker);
    } catch (RejectedExecutionException e) { // a pool of the application, at its limit
      boolean done = blocker.isReleasable();
      while (!done) {
        done = blocker.block();
      }
    }
  }
}
