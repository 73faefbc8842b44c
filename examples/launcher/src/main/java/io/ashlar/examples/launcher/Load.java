package io.ashlar.examples.launcher;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;

/** Threads that repeat a step until they are stopped: the clients of an example. */
public final class Load implements AutoCloseable {
  /** One request, or a few. It handles the failures that it expects. */
  @FunctionalInterface
  public interface Step {
    /** Performs the step. An exception ends this thread, and is thrown by {@link #close}. */
    void run() throws Exception;
  }

  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private final LongAdder steps = new LongAdder();
  private volatile boolean isStopped;

  /** Starts the threads. Each pauses for some time after each step. */
  public Load(int threadCount, Duration pause, Step step) {
    for (int i = 0; i < threadCount; i++) {
      threads.add(CompletableFuture.runAsync(() -> repeat(step, pause), Load::inNewThread));
    }
  }

  private static void inNewThread(Runnable task) {
    Thread thread = new Thread(task, "load");
    thread.setDaemon(true);
    thread.start();
  }

  private void repeat(Step step, Duration pause) {
    while (!isStopped) {
      try {
        step.run();
      } catch (Exception e) {
        throw new CompletionException(e);
      }
      steps.increment();
      Waits.sleep(pause);
    }
  }

  /** Waits for some further steps, or until a thread has failed. */
  public void awaitSteps(int count) {
    long goal = steps.sum() + count;
    Waits.until(
        "the clients have made " + count + " requests",
        () -> steps.sum() >= goal || threads.stream().anyMatch(CompletableFuture::isDone));
  }

  /** Waits for the steps in progress, and throws the exception of one that has failed. */
  @Override
  public void close() {
    isStopped = true;
    CompletableFuture.allOf(threads.toArray(CompletableFuture<?>[]::new)).join();
  }
}
