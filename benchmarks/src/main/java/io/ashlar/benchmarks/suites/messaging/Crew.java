package io.ashlar.benchmarks.suites.messaging;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Threads that repeat a step until it returns false or the crew is closed. */
final class Crew {
  private final List<Future<?>> members = new ArrayList<>();
  private volatile boolean isStopped;

  Crew(int threads, Callable<Boolean> step) {
    ExecutorService executor = Executors.newFixedThreadPool(threads);
    for (int i = 0; i < threads; i++) {
      members.add(
          executor.submit(() -> {
            boolean goesOn = true;
            while (goesOn && !isStopped) {
              goesOn = step.call();
            }
            return true;
          }));
    }
    executor.shutdown();
  }

  /** Waits for the threads, and throws what a step has thrown. */
  void join() throws ExecutionException, InterruptedException {
    for (Future<?> member : members) {
      member.get();
    }
  }

  void stop() throws ExecutionException, InterruptedException {
    isStopped = true;
    join();
  }
}
