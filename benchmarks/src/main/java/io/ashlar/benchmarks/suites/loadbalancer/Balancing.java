package io.ashlar.benchmarks.suites.loadbalancer;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.util.function.Supplier;

/**
 * A load balancer under measurement. Implementations have a public constructor without parameters.
 */
public interface Balancing {

  /**
   * Creates a balancer for equal endpoints.
   *
   * @param endpoints number of endpoints
   * @return chooses an endpoint with each call, and returns an object that represents it, always
   *     the same for the same endpoint
   */
  Supplier<Object> among(int endpoints);

  /** Returns the balancer with the given class name. */
  static Balancing named(String adapter) {
    return Adapters.create(adapter, Balancing.class);
  }
}
