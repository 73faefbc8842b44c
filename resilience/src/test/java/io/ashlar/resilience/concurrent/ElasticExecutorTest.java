package io.ashlar.resilience.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ElasticExecutorTest {
  private final ElasticExecutor pool = ElasticExecutor.create("test");

  @AfterEach
  void close() {
    pool.close();
  }

  private Thread runOne() {
    return CompletableFuture.supplyAsync(Thread::currentThread, pool).join();
  }

  @Test
  void tasksRunInVirtualThreads() {
    assertThat(runOne().isVirtual()).isTrue();
  }

  @Test
  void blockedTasksDelayNoOtherTask() throws InterruptedException {
    CountDownLatch all = new CountDownLatch(200);
    for (int i = 0; i < 200; i++) {
      pool.execute(
          new FutureTask<>(() -> {
            all.countDown();
            all.await();
            return true;
          }));
    }

    all.await();
  }

  @Test
  void taskSeesNoStateOfAnotherTask() {
    InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
    user.set("ada");
    ClassLoader application = Thread.currentThread().getContextClassLoader();
    for (int i = 0; i < 20; i++) {
      CompletableFuture.runAsync(
              () -> {
                assertThat(user.get()).isNull();
                assertThat(Thread.currentThread().isInterrupted()).isFalse();
                assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(application);
                Thread.currentThread().setContextClassLoader(null);
                Thread.currentThread().interrupt();
              },
              pool)
          .join();
    }
  }

  @Test
  void closeEndsTheThreadsAndRejectsFurtherTasks() throws InterruptedException {
    Thread thread = runOne();

    pool.close();

    thread.join();
    assertThatThrownBy(this::runOne).isInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void oneDispatchRunsAWholeBatch() throws InterruptedException {
    CountDownLatch remaining = new CountDownLatch(1_000);
    for (int i = 0; i < 1_000; i++) {
      pool.add(remaining::countDown);
    }
    assertThat(remaining.getCount()).isEqualTo(1_000);

    assertThat(pool.dispatch()).isTrue();

    remaining.await();
  }

  @Test
  void taskIsRejectedIfNoThreadCanBeStarted() {
    try (ElasticExecutor exhausted =
        new ElasticExecutor(
            "exhausted",
            task -> {
              throw new OutOfMemoryError();
            })) {
      assertThatThrownBy(() -> exhausted.execute(() -> {}))
          .isInstanceOf(RejectedExecutionException.class);
    }
  }
}
