package io.ashlar.benchmarks.suites.testkit;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.io.IOException;

/**
 * Work for one of the instruments that is repeated while it is timed. Its time is divided by a
 * fixed number of operations. Therefore, the work returns the number that it did, and the result is
 * only used if both are equal. Each work has one final class.
 *
 * <p>Used by one thread.
 */
public interface Work {

  /** Returns the number of operations that {@link #run()} must reach. */
  int operations();

  /**
   * Does the work once, from a new beginning.
   *
   * @return the number of operations, counted by the instrument
   * @throws IllegalStateException if the instrument gave a wrong result
   */
  long run() throws IOException;

  /**
   * Checks, before any measurement, that the instrument does its job in this work.
   *
   * @throws AssertionError if it does not
   */
  void check() throws IOException;

  /** Returns a new work of the given class. */
  static Work named(String adapter) {
    return Adapters.create(adapter, Work.class);
  }
}
