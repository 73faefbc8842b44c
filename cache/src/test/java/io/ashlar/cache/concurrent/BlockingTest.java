package io.ashlar.cache.concurrent;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Waits in interrupted threads, and in a pool that cannot add a thread. */
class BlockingTest {
  private final CountDownLatch latch = new CountDownLatch(1);

  private static void awaitWaiting(Thread thread) {
    eventually(() -> assertThat(thread.getState()).isEqualTo(Thread.State.WAITING));
  }

  @Test
  void interruptEndsAWait() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> Blocking.await(latch)).isInstanceOf(InterruptedException.class);
  }

  @Test
  void uninterruptibleWaitsKeepAnInterruptForLater() throws Exception {
    Semaphore permits = new Semaphore(0, /* fair= */ true);
    FutureTask<Boolean> waits =
        new FutureTask<>(() -> {
          Thread.currentThread().interrupt();
          Blocking.awaitUninterruptibly(latch);
          Blocking.acquireUninterruptibly(permits);
          return Thread.interrupted();
        });
    awaitWaiting(Thread.ofPlatform().start(waits));

    latch.countDown();
    eventually(() -> assertThat(permits.hasQueuedThreads()).isTrue());
    permits.release();

    assertThat(waits.get()).isTrue();
  }

  @Test
  void poolAtItsThreadLimitStillWaits() throws Exception {
    CompletableFuture<Thread> worker = new CompletableFuture<>();
    CompletableFuture<Integer> result = new CompletableFuture<>();
    try (ForkJoinPool pool =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            /* maximumPoolSize= */ 1,
            1,
            null,
            1,
            TimeUnit.MINUTES)) {
      FutureTask<Integer> wait =
          new FutureTask<>(() -> {
            worker.complete(Thread.currentThread());
            return Blocking.get(result);
          });
      pool.execute(wait);
      awaitWaiting(worker.get());

      result.complete(7);

      assertThat(wait.get()).isEqualTo(7);
    }
  }
}
