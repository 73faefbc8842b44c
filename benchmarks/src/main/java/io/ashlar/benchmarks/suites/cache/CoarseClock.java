package io.ashlar.benchmarks.suites.cache;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A clock that is updated every millisecond, for peers that have none of their own. */
final class CoarseClock {
  private volatile long nanos = System.nanoTime();

  private CoarseClock() {}

  /** Returns a clock that runs until the fork ends. */
  @SuppressWarnings("FutureReturnValueIgnored") // ends with the fork
  static CoarseClock started() {
    CoarseClock clock = new CoarseClock();
    scheduler()
        .scheduleAtFixedRate(() -> clock.nanos = System.nanoTime(), 1, 1, TimeUnit.MILLISECONDS);
    return clock;
  }

  /** Returns a scheduler with one daemon thread. */
  static ScheduledExecutorService scheduler() {
    return Executors.newSingleThreadScheduledExecutor(task -> {
      Thread thread = new Thread(task, "coarse-clock");
      thread.setDaemon(true);
      return thread;
    });
  }

  /**
   * Returns {@link System#nanoTime} as it was at most a millisecond and the scheduler's delay ago.
   */
  long nanos() {
    return nanos;
  }
}
