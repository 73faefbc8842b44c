package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.time.Duration;
import java.util.function.LongPredicate;

/** A rate limiter for many keys, each with its own limit of the same size. */
public interface Keyed {

  /** Number of keys in the timed limiters. Each has been used once before the clock starts. */
  int KEYS = 1_000_000;

  /**
   * Returns a limiter with the given permits, which return after an hour. So it remembers used
   * permits longer than any measurement takes.
   *
   * @param keys number of keys for which it must have capacity
   */
  Limited of(long permits, Duration period, int keys);

  /** Returns a new adapter of the given class. */
  static Keyed named(String adapter) {
    return Adapters.create(adapter, Keyed.class);
  }

  /** Returns a limiter that a measurement cannot exhaust. */
  default Limited plenty(int keys) {
    return of(KEYS, Duration.ofHours(1), keys);
  }

  /**
   * Returns the key of a number. Keys of consecutive numbers are not close to each other in memory.
   */
  static long key(long number) {
    long z = number * 0x9E3779B97F4A7C15L;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }

  /**
   * A limiter.
   *
   * @param mechanism the object to be measured
   * @param tryAcquire takes a permit of a key
   */
  record Limited(Object mechanism, LongPredicate tryAcquire) {}
}
