package io.ashlar.benchmarks.harness.jmh;

import io.ashlar.benchmarks.harness.Effort;
import java.time.Duration;

/**
 * How long the forks of a case warm up and count: as long as the run's effort says, within the
 * limits of the case. A fork that counts too early measures the compiler. A fork that has been
 * stable for seconds uses time that another fork could have.
 *
 * @param leastWarmUp shortest warm-up for a correct result, whatever the effort
 * @param mostWarmUp longest useful warm-up, whatever the effort
 * @param mostMeasuring longest useful time that counts; after it, a result varies less within a
 *     fork than between forks
 */
public record Pace(Duration leastWarmUp, Duration mostWarmUp, Duration mostMeasuring) {
  private static final Duration ANY = Duration.ofDays(1);

  public Pace {
    if (leastWarmUp.isNegative()
        || mostWarmUp.compareTo(leastWarmUp) < 0
        || mostMeasuring.isNegative()
        || mostMeasuring.isZero()) {
      throw new IllegalArgumentException(
          "leastWarmUp="
              + leastWarmUp
              + ", mostWarmUp="
              + mostWarmUp
              + ", mostMeasuring="
              + mostMeasuring
              + ", must be 0 <= least <= most, and measuring above 0");
    }
  }

  /** Returns the pace of the run's effort, with a minimum warm-up. */
  public static Pace ofEffort(Duration leastWarmUp) {
    return new Pace(leastWarmUp, ANY, ANY);
  }

  Duration warmUp(Effort effort) {
    return least(most(effort.warmUp(), leastWarmUp), mostWarmUp);
  }

  Duration measuring(Effort effort) {
    return least(effort.measuring(), mostMeasuring);
  }

  private static Duration least(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? a : b;
  }

  private static Duration most(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? b : a;
  }
}
