package io.ashlar.benchmarks.suites.loadbalancer;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.util.function.LongToIntFunction;

/**
 * A hash function that assigns keys to nodes. Implementations have a public constructor without
 * parameters.
 */
public interface Placing {

  /**
   * Creates a placement on equal nodes.
   *
   * @param nodes number of nodes
   * @return returns the owner of a key's hash, from 0 to the number of nodes, exclusive
   */
  LongToIntFunction on(int nodes);

  /** Returns the placement with the given class name. */
  static Placing named(String adapter) {
    return Adapters.create(adapter, Placing.class);
  }
}
