package io.ashlar.benchmarks.harness.load.generator;

import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** The distribution of the intended start times of an open-loop load. */
public enum Arrivals {
  /** Equal intervals, the easiest load for a given rate. */
  UNIFORM {
    @Override
    LongSupplier offsets(double rate, long seed) {
      double spacing = 1e9 / rate;
      long[] count = {0};
      return () -> (long) (count[0]++ * spacing);
    }
  },
  /**
   * A Poisson process, which many independent users produce: bursts and gaps, the same for the same
   * seed on every JDK.
   */
  POISSON {
    @Override
    LongSupplier offsets(double rate, long seed) {
      SplittableRandom random = new SplittableRandom(seed);
      double mean = 1e9 / rate;
      double[] at = {0};
      return () -> {
        double uniform = ((random.nextLong() >>> 11) + 1) * 0x1.0p-53;
        at[0] -= mean * StrictMath.log(uniform);
        return (long) at[0];
      };
    }
  };

  /**
   * Returns an infinite sequence of start times in ascending order, in nanoseconds from the
   * beginning of the load.
   *
   * @param rate requests per second, above 0
   */
  abstract LongSupplier offsets(double rate, long seed);
}
