package io.ashlar.cache.concurrent;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackgroundTasksTest {
  private static final int LIMIT = Math.max(16, Runtime.getRuntime().availableProcessors());

  private final BackgroundTasks tasks = new BackgroundTasks();

  @Test
  void limitBelongsToOneInstance() {
    Semaphore backend = new Semaphore(0);
    AtomicInteger begun = new AtomicInteger();
    for (int i = 0; i < 3 * LIMIT; i++) {
      tasks.execute(() -> {
        begun.incrementAndGet();
        backend.acquireUninterruptibly();
      });
    }
    eventually(() -> assertThat(begun).hasValue(LIMIT));

    Thread other =
        CompletableFuture.supplyAsync(Thread::currentThread, new BackgroundTasks()).join();

    assertThat(other.isDaemon() && !other.isVirtual()).isTrue();
    assertThat(begun).hasValue(LIMIT);
    backend.release(3 * LIMIT);
    eventually(() -> assertThat(begun).hasValue(3 * LIMIT));
  }

  @Test
  void failingTasksUseUpNoWorker() {
    AtomicInteger reported = new AtomicInteger();

    for (int i = 0; i < 2 * LIMIT; i++) {
      tasks.execute(() -> {
        Thread.currentThread()
            .setUncaughtExceptionHandler((thread, _) -> {
              thread.setUncaughtExceptionHandler(null);
              reported.incrementAndGet();
            });
        throw new IllegalStateException();
      });
    }

    eventually(() -> assertThat(reported).hasValue(2 * LIMIT));
  }
}
