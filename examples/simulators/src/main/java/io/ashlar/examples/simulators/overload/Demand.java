package io.ashlar.examples.simulators.overload;

import java.time.Duration;
import java.util.Objects;

/**
 * The request rate over time. Requests arrive at random (Poisson) and do not depend on earlier
 * responses: an open loop, like the users of a large service.
 *
 * @param load requests as a share of the service's capacity, above 0, at most 100
 * @param surge the same share during the overload
 * @param surgeBegin start of the overload, not negative
 * @param surgeLength length of the overload, not negative
 */
public record Demand(double load, double surge, Duration surgeBegin, Duration surgeLength) {
  private static final double MAX_LOAD = 100;
  private static final Duration MAX_DURATION = Duration.ofDays(1);

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException if one of them is out of range
   */
  public Demand {
    checkShare("load", load);
    checkShare("surge", surge);
    checkTime("surgeBegin", surgeBegin);
    checkTime("surgeLength", surgeLength);
  }

  private static void checkShare(String name, double share) {
    if (!(share > 0 && share <= MAX_LOAD)) {
      throw new IllegalArgumentException(
          name + "=" + share + ", must be above 0 and <= " + MAX_LOAD);
    }
  }

  private static void checkTime(String name, Duration time) {
    Objects.requireNonNull(time, name);
    if (time.isNegative() || time.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(name + "=" + time + ", must be from 0 to " + MAX_DURATION);
    }
  }

  /**
   * Returns the end of the overload.
   *
   * @return time from the beginning of the simulation
   */
  public Duration surgeEnd() {
    return surgeBegin.plus(surgeLength);
  }

  /** Returns the requests as a share of the capacity. */
  double at(long nanos) {
    return nanos >= surgeBegin.toNanos() && nanos < surgeEnd().toNanos() ? surge : load;
  }
}
