package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;

/**
 * A source of randomness that is reseeded from the virtual time of each use, as in {@link Link}.
 * Removing a fault therefore does not change the values sampled at other instants.
 */
final class TimeKeyedRandom {
  private final long seed;
  private final InstantCounter draws = new InstantCounter();
  private final SeededRandom random = SeededRandom.of(0);

  TimeKeyedRandom(long seed) {
    this.seed = seed;
  }

  /** Returns the generator for the next draw at an instant; valid until the next call. */
  SeededRandom at(long instant) {
    int count = draws.next(instant);
    // Large odd multipliers spread nearby times and counts over the whole range of seeds.
    random.reset(seed + instant * 0x9e3779b97f4a7c15L + count * 0xd1342543de82ef95L);
    return random;
  }
}
