package io.ashlar.cache;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/**
 * A call in another thread. The test continues only when that call has returned or is waiting, so a
 * seed determines the schedule. Threads are reused, as they are in a server.
 */
public record Caller<T>(Thread thread, CompletableFuture<T> result) {
  private static final long TIMEOUT_NANOS = SECONDS.toNanos(20);
  private static final Executor THREADS =
      Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
      });

  public static <T> Caller<T> start(Callable<T> call) {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    CompletableFuture<T> result = new CompletableFuture<>();
    THREADS.execute(() -> {
      thread.complete(Thread.currentThread());
      try {
        result.complete(call.call());
      } catch (Throwable e) {
        result.completeExceptionally(e);
      }
    });
    await("a call begins", thread::isDone);
    awaitIdle(thread.join());
    return new Caller<>(thread.join(), result);
  }

  /** Waits until a running thread is parked, either in the cache or in its pool. */
  public static void awaitIdle(Thread thread) {
    await(
        "a call returns or waits",
        () ->
            switch (thread.getState()) {
              case RUNNABLE, BLOCKED -> false;
              default -> true;
            });
  }

  /** Polls without a pause, because a test does this thousands of times for microseconds. */
  public static void await(String event, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > TIMEOUT_NANOS) {
        throw new AssertionError("timed out waiting until " + event);
      }
      Thread.yield();
    }
  }

  public T join() {
    await("a call returns", result::isDone);
    return result.join();
  }
}
