package io.ashlar.benchmarks.cache;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The expiration guarantee of a measured cache. */
public enum Expiration {
  /**
   * Each library's default. Ashlar and Caffeine read the clock on every hit, and cache2k does not.
   */
  DEFAULT,

  /** No library reads the clock on a hit, so each may return a value that has just expired. */
  COARSE,

  /** Values never expire. */
  NONE;

  /** Returns a time source that a timer updates every 10 ms. */
  static LongSupplier newCoarseTicker() {
    AtomicLong now = new AtomicLong(System.nanoTime());
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(task -> {
          Thread thread = new Thread(task, "coarse-clock");
          thread.setDaemon(true);
          return thread;
        });
    var _ =
        timer.scheduleAtFixedRate(() -> now.set(System.nanoTime()), 10, 10, TimeUnit.MILLISECONDS);
    return now::get;
  }
}
