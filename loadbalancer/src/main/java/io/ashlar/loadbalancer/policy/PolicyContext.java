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
 */
public record PolicyContext(LongSupplier ticker, Supplier<? extends RandomGenerator> random) {
  /**
   * Checks the components.
   *
   * @param ticker not null
   * @param random not null
   */
  public PolicyContext {
    Objects.requireNonNull(ticker, "ticker");
    Objects.requireNonNull(random, "random");
  }
}
