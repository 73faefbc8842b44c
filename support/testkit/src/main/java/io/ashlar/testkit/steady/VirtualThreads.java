package io.ashlar.testkit.steady;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Checks the scheduler of virtual threads. Thread-safe. */
public final class VirtualThreads {
  private VirtualThreads() {}

  /**
   * Checks that a new virtual thread can run, which it cannot if spinning threads hold all
   * carriers.
   *
   * @throws java.util.concurrent.CompletionException if the thread has not run after two minutes
   */
  public static void assertSchedulable() {
    CompletableFuture.runAsync(() -> {}, Thread::startVirtualThread)
        .orTimeout(2, TimeUnit.MINUTES)
        .join();
  }
}
