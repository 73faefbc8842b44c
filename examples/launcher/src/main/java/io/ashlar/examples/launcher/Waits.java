package io.ashlar.examples.launcher;

import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Blocking waits for the scripts that drive an example. An interrupt ends a wait with an exception.
 */
public final class Waits {

  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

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
   * Polls a condition for up to the environment's {@link Settings#maxWait}, and returns the seconds
   * that it took.
   *
   * @param goal completes the sentence "timed out waiting until"
   */
  public static double until(String goal, BooleanSupplier condition) {
    return until(() -> goal, Settings.ofEnvironment().maxWait(), condition);
  }

  static double until(Supplier<String> goal, Duration limit, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > limit.toNanos()) {
        throw new IllegalStateException(
            "timed out waiting until "
                + goal.get()
                + "; on a slow machine, raise EXAMPLE_TIMEOUT_SECONDS");
      }
      sleep(POLL);
    }
    return secondsSince(start);
  }

  /**
   * Retries an idempotent step until it succeeds, for as long as {@link #until} waits.
   *
   * @throws IllegalStateException with the last failure in its message
   */
  public static void retry(String goal, Load.Step step) {
    AtomicReference<String> lastFailure = new AtomicReference<>();
    until(
        () -> goal + " (" + lastFailure + ")",
        Settings.ofEnvironment().maxWait(),
        () -> {
          try {
            step.run();
            return true;
          } catch (Exception e) {
            lastFailure.set(Console.explain(e));
            sleep(RETRY_PAUSE);
            return false;
          }
        });
  }

  /** Waits until a node accepts connections on a loopback port, which may precede its readiness. */
  public static void untilListening(String node, int port) {
    retry(node + " listens", () -> new Socket(InetAddress.getLoopbackAddress(), port).close());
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
