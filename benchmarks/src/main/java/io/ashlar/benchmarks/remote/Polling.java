package io.ashlar.benchmarks.remote;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a cluster to form. */
public final class Polling {
  private static final Duration TIME_LIMIT = Duration.ofMinutes(2);
  private static final Duration INTERVAL = Duration.ofMillis(20);

  private Polling() {}

  /** Returns when the condition holds, or throws an exception after two minutes. */
  public static void await(String description, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > TIME_LIMIT.toNanos()) {
        throw new IllegalStateException("timed out while waiting for " + description);
      }
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }
}
