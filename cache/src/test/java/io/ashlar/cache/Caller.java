package io.ashlar.cache;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A blocking call in a thread of its own. The test continues only when that thread has ended or is
 * waiting, so one thread runs at a time and a seed determines the schedule.
 */
record Caller<T>(Thread thread, CompletableFuture<T> result) {
  private static final long TIMEOUT_NANOS = SECONDS.toNanos(30);

  static <T> Caller<T> start(Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try {
            result.complete(call.call());
          } catch (Throwable e) {
            result.completeExceptionally(e);
          }
        });
    thread.setDaemon(true);
    thread.start();
    awaitIdle(thread);
    return new Caller<>(thread, result);
  }

  static void awaitIdle(Thread thread) {
    await(
        "a thread ends or waits",
        () -> !thread.isAlive() || thread.getState() == Thread.State.WAITING);
  }

  static void awaitEnd(Thread thread) {
    await("a thread ends", () -> !thread.isAlive());
  }

  /** Polls without a pause, because a test does this thousands of times for microseconds. */
  static void await(String event, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > TIMEOUT_NANOS) {
        throw new AssertionError("timed out waiting until " + event);
      }
      Thread.yield();
    }
  }
}
