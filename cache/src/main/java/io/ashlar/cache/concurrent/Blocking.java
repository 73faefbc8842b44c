package io.ashlar.cache.concurrent;

import java.util.Objects;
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
  /** A wait with a result. */
  @FunctionalInterface
  public interface Wait<T> {
    /** Blocks, and returns the result. */
    T await() throws InterruptedException;
  }

  private Blocking() {}

  /** Runs a wait once. The pool of the current thread may add a spare thread meanwhile. */
  public static <T> T managed(Wait<T> wait) throws InterruptedException {
    ManagedWait<T> blocker = new ManagedWait<>(wait);
    blocker.run();
    return blocker.result();
  }

  /** Waits for a latch. The pool of the current thread may add a spare thread meanwhile. */
  public static void await(CountDownLatch latch) throws InterruptedException {
    if (latch.getCount() > 0) {
      managed(() -> {
        latch.await();
        return true;
      });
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
    if (!permits.hasQueuedThreads() && permits.tryAcquire()) {
      return;
    }
    new ManagedWait<>(
            () -> {
              permits.acquireUninterruptibly();
              return true;
            })
        .run();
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

  /** One wait. Confined to the waiting thread. */
  private static final class ManagedWait<T> implements ForkJoinPool.ManagedBlocker {
    private final Wait<T> wait;
    private boolean hasEnded;
    private @Nullable T result;
    private @Nullable InterruptedException interrupt;

    ManagedWait(Wait<T> wait) {
      this.wait = wait;
    }

    void run() {
      try {
        ForkJoinPool.managedBlock(this);
      } catch (RejectedExecutionException | InterruptedException noSpareThread) {
        block(); // The pool is at its thread limit, or is stopping.
      }
    }

    T result() throws InterruptedException {
      if (interrupt != null) {
        throw interrupt;
      }
      return Objects.requireNonNull(result);
    }

    @Override
    public boolean isReleasable() {
      return hasEnded;
    }

    @Override
    public boolean block() {
      if (!hasEnded) {
        hasEnded = true;
        try {
          result = wait.await();
        } catch (InterruptedException e) {
          interrupt = e;
        }
      }
      return true;
    }
  }
}
