package io.ashlar.resilience.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallbackExecutorTest {
  @Test
  void anotherThreadTakesOverFromABlockedCallback() throws InterruptedException {
    CallbackExecutor callbacks = new CallbackExecutor("test", null);
    CountDownLatch started = new CountDownLatch(1);
    Semaphore blocker = new Semaphore(0);
    callbacks.execute(() -> {
      started.countDown();
      blocker.acquireUninterruptibly();
    });
    started.await();
    CompletableFuture<String> next = CompletableFuture.supplyAsync(() -> "done", callbacks);

    callbacks.check();
    assertThat(next).isNotDone();
    callbacks.check();

    assertThat(next.join()).isEqualTo("done");
    blocker.release();
  }

  @Test
  void interruptDoesNotReachTheNextCallback() {
    CallbackExecutor callbacks = new CallbackExecutor("test", null);
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

    callbacks.execute(() -> {
      callbacks.execute(() -> interrupted.complete(Thread.interrupted()));
      Thread.currentThread().interrupt();
    });

    assertThat(interrupted.join()).isFalse();
  }

  @Test
  void givenExecutorRunsAllCallbacksInOrderInOneTask() {
    List<Runnable> tasks = new ArrayList<>();
    List<Integer> order = new ArrayList<>();
    CallbackExecutor callbacks = new CallbackExecutor("test", tasks::add);

    callbacks.execute(() -> order.add(1));
    callbacks.execute(() -> order.add(2));
    callbacks.check();
    callbacks.check();
    tasks.forEach(Runnable::run);

    assertThat(tasks).hasSize(1);
    assertThat(order).containsExactly(1, 2);
  }

  @Test
  void callerRunsTheCallbackIfTheGivenExecutorIsShutDown() {
    CallbackExecutor callbacks =
        new CallbackExecutor(
            "test",
            task -> {
              throw new RejectedExecutionException();
            });

    assertThat(CompletableFuture.supplyAsync(Thread::currentThread, callbacks))
        .isCompletedWithValue(Thread.currentThread());
  }

  @Test
  void addedCallbacksRunInOneBatchAfterAWakeUp() {
    List<Runnable> tasks = new ArrayList<>();
    List<String> events = new ArrayList<>();
    CallbackExecutor callbacks =
        new CallbackExecutor(tasks::add, () -> events.add("after the batch"));

    callbacks.add(() -> events.add("first"));
    callbacks.add(() -> events.add("in a callback: " + callbacks.isInCallback()));
    assertThat(tasks).isEmpty();
    callbacks.wake();
    callbacks.replaceWorker(); // A worker that is still starting is never replaced.
    assertThat(callbacks.isIdle()).isFalse();
    tasks.forEach(Runnable::run);

    assertThat(events).containsExactly("first", "in a callback: true", "after the batch");
    assertThat(callbacks.isIdle()).isTrue();
    assertThat(callbacks.isInCallback()).isFalse();
  }
}
