package io.ashlar.loadbalancer.policy;

import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The environment of a policy.
 *
 * @param ticker returns monotonic nanoseconds from any origin
 * @param random returns the generator of the calling thread; called again for each use
 * @param zone the caller's zone; empty if zones do not matter
 * @param caller the number of this balancer among those that share the endpoints, from 0
 * @param callers the number of these balancers; 0 if it is unknown
 */
public record PolicyContext(
    LongSupplier ticker,
    Supplier<? extends RandomGenerator> random,
    String zone,
    int caller,
    int callers) {
  /**
   * Checks the components.
   *
   * @param ticker not null
   * @param random not null
   * @param zone not null
   * @param caller from 0 to {@code callers - 1}, or 0 if that number is unknown
   * @param callers not negative
   * @throws IllegalArgumentException if the caller is not one of the callers
   */
  public PolicyContext {
    Objects.requireNonNull(ticker, "ticker");
    Objects.requireNonNull(random, "random");
    Objects.requireNonNull(zone, "zone");
    if (caller < 0 || caller >= Math.max(1, callers)) {
      throw new IllegalArgumentException(
          "caller=" + caller + ", must be from 0 to " + Math.max(0, callers - 1));
    }
  }
}
