package io.ashlar.cache.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The way in which a blocking call waits: it only waits, in whichever thread it is made.
 *
 * <p>{@link CompletableFuture#get} and {@code join} would run other tasks of a {@link ForkJoinPool}
 * in the middle of the call, with the caller's thread-locals. A plain latch would not let the pool
 * add a spare thread. The module {@code resilience} has a class like this one, but the cache
 * depends on no module.
 */
public final class Blocking {
  private Blocking() {}

  /** Waits for a latch. The pool of the current thread may add a spare thread meanwhile. */
  public static void await(CountDownLatch latch) throws InterruptedException {
    try {
      ForkJoinPool.managedBlock(new LatchBlocker(latch));
    } catch (RejectedExecutionException | InterruptedException noSpareThread) {
      // The pool is at its thread limit, or is stopping.
    }
    if (latch.getCount() > 0) {
      latch.await(); // Throws if an interrupt has ended the managed wait.
    }
  }

  /** Waits for a latch, and keeps an interrupt for later, as a monitor would. */
  public static void awaitUninterruptibly(CountDownLatch latch) {
    boolean wasInterrupted = false;
    while (latch.getCount() > 0) {
      try {
        await(latch);
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits for a permit, and keeps an interrupt for later. */
  public static void acquireUninterruptibly(Semaphore permits) {
    PermitBlocker blocker = new PermitBlocker(permits);
    try {
      ForkJoinPool.managedBlock(blocker);
    } catch (RejectedExecutionException | InterruptedException noSpareThread) {
      blocker.block();
    }
  }

  /** Waits for a result, and throws as {@link CompletableFuture#get()} does. */
  public static <T extends @Nullable Object> T get(CompletableFuture<T> future)
      throws InterruptedException, ExecutionException {
    if (!future.isDone()) {
      await(completionOf(future));
    }
    return future.get();
  }

  /** Returns a latch that opens when a future completes in any way. */
  public static CountDownLatch completionOf(CompletableFuture<?> future) {
    CountDownLatch done = new CountDownLatch(1);
    var _ =
        future.handle((_, _) -> {
          done.countDown();
          return true;
        });
    return done;
  }

  private static final class PermitBlocker implements ForkJoinPool.ManagedBlocker {
    private final Semaphore permits;
    private boolean hasPermit;

    PermitBlocker(Semaphore permits) {
      this.permits = permits;
    }

    @Override
    public boolean isReleasable() {
      hasPermit = hasPermit || (!permits.hasQueuedThreads() && permits.tryAcquire());
      return hasPermit;
    }

    @Override
    public boolean block() {
      if (!hasPermit) {
        permits.acquireUninterruptibly();
        hasPermit = true;
      }
      return true;
    }
  }

  private record LatchBlocker(CountDownLatch latch) implements ForkJoinPool.ManagedBlocker {
    @Override
    public boolean isReleasable() {
      return latch.getCount() == 0;
    }

    @Override
    public boolean block() {
      try {
        latch.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return true;
    }
  }
}
