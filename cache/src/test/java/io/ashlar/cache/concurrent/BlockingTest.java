package io.ashlar.cache.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BlockingTest {
  @Test
  void poolAddsASpareThreadForAWaitingWorker() throws Exception {
    CompletableFuture<String> future = new CompletableFuture<>();
    try (ForkJoinPool pool = new ForkJoinPool(1)) {
      FutureTask<String> waiter =
          new FutureTask<>(() -> {
            pool.execute(() -> future.complete("done"));
            return Blocking.get(future);
          });

      pool.execute(waiter);

      assertThat(waiter.get(1, TimeUnit.MINUTES)).isEqualTo("done");
      assertThat(Blocking.get(future)).isEqualTo("done");
    }
  }

  @Test
  void interruptEndsOnlyAnInterruptibleWait() {
    CompletableFuture<String> future = new CompletableFuture<>();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> Blocking.get(future)).isInstanceOf(InterruptedException.class);

    Thread.currentThread().interrupt();
    Blocking.awaitUninterruptibly(
        Blocking.completionOf(future.completeOnTimeout("done", 50, TimeUnit.MILLISECONDS)));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(future).isDone();
  }
}
