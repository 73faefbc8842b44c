package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.util.List;

/** A replicated store with three nodes. */
public interface StoreSystem {
  /** Returns the system of an adapter's class. */
  static StoreSystem named(String adapter) {
    return Adapters.create(adapter, StoreSystem.class);
  }

  /**
   * Starts a node.
   *
   * @param index the number of the node, from 0
   * @param ports the ports of all nodes on the loopback interface
   */
  StoreNode start(int index, List<Integer> ports);

  /** Starts a client that holds no data. */
  default StoreNode connect(List<Integer> ports) {
    throw new UnsupportedOperationException(getClass().getName() + " has no client");
  }
}
