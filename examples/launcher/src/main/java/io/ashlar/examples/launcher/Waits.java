package io.ashlar.examples.launcher;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits of the scripts that drive an example. An interrupt ends them with an exception. */
public final class Waits {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(20);

  private Waits() {}

  /** Sleeps for a time. */
  public static void sleep(Duration time) {
    try {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /**
   * Polls a condition for up to two minutes, and returns the seconds that it took.
   *
   * @param goal completes the sentence "timed out waiting until"
   */
  public static double until(String goal, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new IllegalStateException("timed out waiting until " + goal);
      }
      sleep(POLL);
    }
    return secondsSince(start);
  }

  /** {@return the seconds since a value of {@link System#nanoTime}} */
  public static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /** Blocks until the process is stopped. */
  public static void forever() {
    sleep(Duration.ofNanos(Long.MAX_VALUE));
  }
}
