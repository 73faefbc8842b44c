package io.ashlar.resilience.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BlockingTest {
  private final CompletableFuture<String> future = new CompletableFuture<>();

  /** One worker, and no spare thread. */
  private final ForkJoinPool fullPool =
      new ForkJoinPool(
          1,
          ForkJoinPool.defaultForkJoinWorkerThreadFactory,
          null,
          false,
          1,
          1,
          1,
          null,
          1,
          TimeUnit.MINUTES);

  private final ForkJoinPool pool = new ForkJoinPool(1);

  @AfterEach
  void close() {
    future.cancel(false);
    fullPool.shutdownNow();
    pool.shutdownNow();
  }

  /**
   * Starts a task that only the pool runs, unlike one of {@code submit}, which its waiter may run.
   */
  private static <T> Future<T> start(Executor threads, Callable<T> body) {
    FutureTask<T> task = new FutureTask<>(body);
    threads.execute(task);
    return task;
  }

  @Test
  void poolAddsASpareThreadForEachKindOfWait() throws Exception {
    FutureTask<String> plainFuture = new FutureTask<>(() -> "done");
    CountDownLatch begun = new CountDownLatch(4);
    List<Callable<String>> waits =
        List.of(
            () -> Blocking.get(future),
            () -> Blocking.get(future, Long.MAX_VALUE),
            () -> Blocking.join(future),
            () -> Blocking.get(plainFuture, Long.MAX_VALUE));

    List<Future<String>> results =
        waits.stream()
            .map(wait ->
                start(
                    pool,
                    () -> {
                      begun.countDown();
                      return wait.call();
                    }))
            .toList();

    assertThat(begun.await(1, TimeUnit.MINUTES)).isTrue();
    future.complete("done");
    plainFuture.run();
    for (Future<String> result : results) {
      assertThat(result.get()).isEqualTo("done");
    }
  }

  @Test
  void waitThatTimesOutLeavesNothingOnTheFuture() {
    assertThatThrownBy(start(pool, () -> Blocking.get(future, 1))::get)
        .hasCauseInstanceOf(TimeoutException.class);

    assertThat(future.getNumberOfDependents()).isZero();
  }

  @Test
  void poolAtItsThreadLimitStillWaits() throws Exception {
    Future<String> result =
        start(
            fullPool,
            () -> {
              Blocking.parkNanos(this, 1_000);
              return Blocking.get(future.completeOnTimeout("done", 10, TimeUnit.MILLISECONDS));
            });

    assertThat(result.get()).isEqualTo("done");
  }

  @Test
  void interruptEndsGetButNotJoin() throws Exception {
    Future<String> interruptible =
        start(
            pool,
            () -> {
              Thread.currentThread().interrupt();
              return Blocking.get(future);
            });
    assertThatThrownBy(interruptible::get).hasCauseInstanceOf(InterruptedException.class);

    Future<String> uninterruptible =
        start(
            pool,
            () -> {
              Thread.currentThread().interrupt();
              return Blocking.join(future.completeOnTimeout("done", 10, TimeUnit.MILLISECONDS))
                  + Thread.interrupted();
            });
    assertThat(uninterruptible.get()).isEqualTo("donetrue");
  }
}
