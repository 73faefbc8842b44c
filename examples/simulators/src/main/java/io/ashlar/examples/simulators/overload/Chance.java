package io.ashlar.examples.simulators.overload;

import java.util.random.RandomGenerator;

/**
 * A random generator with the same numbers for the same seed on every JDK: SplitMix64 (Steele, Lea
 * and Flood, "Fast Splittable Pseudorandom Number Generators", OOPSLA 2014). It implements the
 * derived methods itself, because the defaults of {@link RandomGenerator} may change.
 */
final class Chance implements RandomGenerator {
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  private long state;

  private Chance(long state) {
    this.state = state;
  }

  /**
   * Returns a generator for one purpose. With separate generators, the draws of one part of a
   * simulation do not affect another part, and policies are compared with the same arrivals.
   */
  static Chance of(long seed, int purpose) {
    return new Chance(mix(mix(seed + GOLDEN_RATIO) ^ (purpose * GOLDEN_RATIO)));
  }

  private static long mix(long value) {
    long z = value;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  @Override
  public long nextLong() {
    state += GOLDEN_RATIO;
    return mix(state);
  }

  /**
   * Returns a number below the bound by multiplying the bound with 63 random bits and dropping the
   * low 63 bits of the product. The result is uniform, except for a bias of bound / 2^63.
   */
  @Override
  public long nextLong(long bound) {
    if (bound < 1) {
      throw new IllegalArgumentException("bound=" + bound + ", must be >= 1");
    }
    long draw = nextLong() >>> 1;
    return (Math.multiplyHigh(draw, bound) << 1) | ((draw * bound) >>> 63);
  }

  /** Returns a number from 0, inclusive, to 1, exclusive, in steps of 2^-53. */
  @Override
  public double nextDouble() {
    return (nextLong() >>> 11) * 0x1p-53;
  }

  /** Returns an exponentially distributed number with a mean of 1. */
  @Override
  public double nextExponential() {
    return -StrictMath.log(1 - nextDouble());
  }
}
