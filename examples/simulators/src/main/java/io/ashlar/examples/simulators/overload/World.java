package io.ashlar.examples.simulators.overload;

import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The time and the random numbers of a simulation, for the builder of a policy. They belong to one
 * simulation and its thread.
 *
 * @param ticker the virtual time in nanoseconds
 * @param scheduler runs tasks in virtual time; supports only one-shot tasks and cannot be shut down
 * @param random the random generator, with the same numbers for the same seed
 */
public record World(
    LongSupplier ticker, ScheduledExecutorService scheduler, RandomGenerator random) {

  /** Checks that no component is null. */
  public World {
    Objects.requireNonNull(ticker, "ticker");
    Objects.requireNonNull(scheduler, "scheduler");
    Objects.requireNonNull(random, "random");
  }
}
