package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;

/**
 * Little's law (1961): the mean number of requests in flight equals their rate times the mean time
 * that each takes. It holds for any stable system, whatever the distributions; each method solves
 * it for one of the three quantities.
 */
public final class LittlesLaw {

  private LittlesLaw() {}

  /**
   * Returns the requests in flight, such as the threads or connections that a service needs.
   *
   * @param rate requests per second
   * @param time mean time of a request
   * @return the mean number in flight
   */
  public static double inFlight(Rate rate, Duration time) {
    return rate.times(time);
  }

  /**
   * Returns the throughput that a number of requests in flight allows.
   *
   * @param inFlight requests in flight, such as the size of a pool
   * @param time mean time of a request, above zero
   * @return requests per second
   */
  public static Rate rate(double inFlight, Duration time) {
    return Rate.of(Checks.notNegative("inFlight", inFlight), time);
  }

  /**
   * Returns the mean time of a request.
   *
   * @param inFlight requests in flight
   * @param rate requests per second, above zero
   * @return the mean time, rounded to nanoseconds
   */
  public static Duration time(double inFlight, Rate rate) {
    double seconds =
        Checks.notNegative("inFlight", inFlight) / Checks.positive("rate", rate.perSecond());
    return Seconds.toDuration(seconds);
  }
}
