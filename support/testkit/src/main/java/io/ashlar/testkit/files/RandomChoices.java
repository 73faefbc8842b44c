package io.ashlar.testkit.files;

import java.util.random.RandomGenerator;

/**
 * Makes random choices that are the same on every JDK. It calls only {@code nextLong()}, because
 * the algorithms of the bounded methods may change between JDK releases.
 */
final class RandomChoices {
  private final RandomGenerator random;

  RandomChoices(RandomGenerator random) {
    this.random = random;
  }

  boolean coin() {
    return random.nextLong() < 0;
  }

  /** A number from 0 to {@code bound} - 1. */
  int below(int bound) {
    return (int) (((random.nextLong() >>> 32) * bound) >>> 32);
  }

  /** A number from 0 to {@code bound} - 1, for bounds beyond those of an int. */
  long below(long bound) {
    return (random.nextLong() >>> 1) % bound;
  }

  /** A number from {@code from} to {@code bound} - 1. */
  int between(int from, int bound) {
    return from + below(bound - from);
  }
}
