package io.ashlar.resilience.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The way in which a blocking call waits: it only waits, in whichever thread it is made.
 *
 * <p>That takes care in a worker of a {@link ForkJoinPool}. There, {@link CompletableFuture#get}
 * and {@code join} run the pool's queued tasks in the middle of the call. Those tasks see the
 * caller's thread-locals, such as its tenant and its deadline, and they nest until the stack
 * overflows. Most other waits do not tell the pool that its worker is blocked, so a few of them
 * stop all its tasks. These methods run no task, and let the pool add a spare thread.
 */
public final class Blocking {
  /** A wait that may time out. */
  @FunctionalInterface
  public interface Wait {
    /** Blocks, and returns whether the awaited event has happened. */
    boolean await() throws InterruptedException;
  }

  private Blocking() {}

  /** Runs a wait once. The pool of the current thread may add a spare thread meanwhile. */
  public static boolean managed(Wait wait) throws InterruptedException {
    return isPoolWorker() ? new ManagedWait(wait).run() : wait.await();
  }

  /** Parks as {@link LockSupport#parkNanos(Object, long)} does. */
  public static void parkNanos(Object blocker, long nanos) {
    if (!isPoolWorker()) {
      LockSupport.parkNanos(blocker, nanos);
      return;
    }
    new ManagedWait(
            () -> {
              LockSupport.parkNanos(blocker, nanos);
              return true;
            })
        .blockWithSpareThread();
  }

  /** Waits for a result, and throws as {@link Future#get()} does. */
  public static <T extends @Nullable Object> T get(CompletableFuture<T> future)
      throws InterruptedException, ExecutionException {
    if (isPoolWorker()) {
      awaitInPool(future, Long.MAX_VALUE);
    }
    return future.get();
  }

  /**
   * Waits for a result, and throws as {@link Future#get(long, TimeUnit)} does.
   *
   * @param future a {@link CompletableFuture}, or a future that runs no task while it waits
   */
  public static <T extends @Nullable Object> T get(Future<T> future, long nanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!isPoolWorker()) {
      return future.get(nanos, TimeUnit.NANOSECONDS);
    }
    awaitInPool(future, nanos);
    if (!future.isDone()) {
      throw new TimeoutException();
    }
    return future.get();
  }

  /** Waits for a result, ignores interrupts, and throws as {@link CompletableFuture#join} does. */
  public static <T extends @Nullable Object> T join(CompletableFuture<T> future) {
    boolean wasInterrupted = false;
    while (!future.isDone() && isPoolWorker()) {
      try {
        awaitInPool(future, Long.MAX_VALUE);
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    return future.join();
  }

  private static boolean isPoolWorker() {
    return Thread.currentThread() instanceof ForkJoinWorkerThread;
  }

  private static void awaitInPool(Future<?> future, long nanos) throws InterruptedException {
    if (future.isDone()) {
      return;
    }
    if (!(future instanceof CompletableFuture<?> stage)) {
      managed(() -> tryGet(future, nanos));
      return;
    }
    // Unlike other dependents, anyOf unregisters from a long-lived future when the caller leaves.
    CompletableFuture<Boolean> callerLeft = new CompletableFuture<>();
    CountDownLatch done = new CountDownLatch(1);
    var _ =
        CompletableFuture.anyOf(stage, callerLeft)
            .handle((_, _) -> {
              done.countDown();
              return true;
            });
    try {
      managed(() -> done.await(nanos, TimeUnit.NANOSECONDS));
    } finally {
      callerLeft.complete(true);
    }
  }

  private static boolean tryGet(Future<?> future, long nanos) throws InterruptedException {
    try {
      future.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return future.isDone();
    }
  }

  /** One wait of a pool's worker. Confined to that thread. */
  private static final class ManagedWait implements ForkJoinPool.ManagedBlocker {
    private final Wait wait;
    private boolean hasEnded;
    private boolean result;
    private @Nullable InterruptedException interrupt;

    ManagedWait(Wait wait) {
      this.wait = wait;
    }

    boolean run() throws InterruptedException {
      blockWithSpareThread();
      if (interrupt != null) {
        throw interrupt;
      }
      return result;
    }

    void blockWithSpareThread() {
      try {
        ForkJoinPool.managedBlock(this);
      } catch (RejectedExecutionException | InterruptedException noSpareThread) {
        if (!hasEnded) {
          block(); // The pool is at its thread limit, or is stopping.
        }
      }
    }

    @Override
    public boolean isReleasable() {
      return hasEnded;
    }

    @Override
    public boolean block() {
      hasEnded = true;
      try {
        result = wait.await();
      } catch (InterruptedException e) {
        interrupt = e;
      }
      return true;
    }
  }
}
