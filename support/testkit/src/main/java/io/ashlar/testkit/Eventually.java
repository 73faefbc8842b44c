package io.ashlar.testkit;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Waits for the effects of other threads or processes by repeating an assertion. Thread-safe. */
public final class Eventually {
  /** Only a test that fails waits this long, so the timeout can allow for a very busy machine. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(2);

  private static final long POLL_INTERVAL_MILLIS = 10;

  private Eventually() {}

  /** A check that may be repeated. */
  @FunctionalInterface
  public interface Assertion {
    /**
     * Throws an {@link AssertionError} if the expected state has not been reached yet.
     *
     * @throws Exception if the check itself fails, which ends the wait immediately
     */
    void check() throws Exception;
  }

  /**
   * Repeats an assertion in the calling thread until it passes, for up to two minutes.
   *
   * @param assertion the check to repeat
   * @throws AssertionError see {@link #eventually(Duration, Assertion)}
   */
  public static void eventually(Assertion assertion) {
    eventually(DEFAULT_TIMEOUT, assertion);
  }

  /**
   * Repeats an assertion in the calling thread until it passes.
   *
   * @param timeout how long to keep trying; the assertion always runs at least once
   * @param assertion the check to repeat
   * @throws AssertionError the assertion's last failure after the timeout, or an error with the
   *     cause if the assertion throws an exception or the thread is interrupted
   */
  public static void eventually(Duration timeout, Assertion assertion) {
    long start = System.nanoTime();
    try {
      while (true) {
        try {
          assertion.check();
          return;
        } catch (AssertionError notYet) {
          if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
            throw notYet;
          }
          Thread.sleep(POLL_INTERVAL_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("Interrupted while waiting for an assertion to pass", e);
    } catch (Exception e) {
      throw new AssertionError("The assertion threw " + e, e);
    }
  }

  /**
   * Waits until a counter reaches a target, for as long as the counter keeps rising.
   *
   * @param target the minimum value to wait for
   * @param counter is read repeatedly in the calling thread
   * @throws AssertionError if the counter reaches no new maximum for two minutes, or throws
   */
  public static void eventuallyReaches(long target, LongSupplier counter) {
    eventuallyReaches(DEFAULT_TIMEOUT, target, counter);
  }

  static void eventuallyReaches(Duration idleTimeout, long target, LongSupplier counter) {
    AtomicLong highest = new AtomicLong(counter.getAsLong());
    while (highest.get() < target) {
      eventually(
          idleTimeout,
          () -> {
            long value = counter.getAsLong();
            if (value <= highest.get()) {
              throw new AssertionError("The counter has stalled at " + value + " of " + target);
            }
            highest.set(value);
          });
    }
  }
}
