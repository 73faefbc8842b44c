package io.ashlar.benchmarks.harness.load;

import io.ashlar.benchmarks.harness.load.generator.Arrivals;
import java.time.Duration;

/**
 * The load of a case except for its rate, which is determined before the rounds.
 *
 * @param lines maximum number of requests in flight, at least 1
 * @param arrivals distribution of the intended start times
 * @param warmUp minimum time at the measured rate before results count; a run may require more
 * @param startRate requests per second that any server can handle: the first step of the ladder
 * @param bound highest 99th percentile with which a server passes a step
 * @param share share of the slowest server's maximum at which all are measured, in (0, 1]
 */
public record Load(
    int lines, Arrivals arrivals, Duration warmUp, double startRate, Duration bound, double share) {

  public Load {
    if (lines < 1) {
      throw new IllegalArgumentException("lines=" + lines + ", must be >= 1");
    }
    if (warmUp.isNegative() || bound.isNegative() || bound.isZero()) {
      throw new IllegalArgumentException("warmUp=" + warmUp + ", bound=" + bound);
    }
    if (!(startRate > 0)) {
      throw new IllegalArgumentException("startRate=" + startRate + ", must be above 0");
    }
    if (!(share > 0) || share > 1) {
      throw new IllegalArgumentException("share=" + share + ", must be in (0, 1]");
    }
  }
}
