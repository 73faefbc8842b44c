package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.util.function.BooleanSupplier;

/** A system's rate limiter. It is asked for one permit at a time, without waiting. */
public interface Limiter {

  /**
   * Returns a new limiter with more permits than a measurement can use: 1,000,000,000 per second.
   */
  BooleanSupplier plenty();

  /**
   * Returns a new limiter with one permit per hour, the first of which is available immediately.
   */
  BooleanSupplier scarce();

  /** Returns a new adapter of the given class. */
  static Limiter named(String adapter) {
    return Adapters.create(adapter, Limiter.class);
  }
}
