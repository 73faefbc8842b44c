package io.ashlar.benchmarks.harness.fork;

import java.io.IOException;

/**
 * A check that an adapter does the work to be measured. It runs in the child before the clock
 * starts, because the speed of a wrong result means nothing. Implementations have a public
 * constructor without parameters.
 */
public interface Conformance {

  /**
   * Checks one adapter.
   *
   * @param adapter name of the adapter's class
   * @throws AssertionError if the adapter does not do the work
   * @throws IOException if a connection fails
   */
  void check(String adapter) throws IOException;
}
