package io.ashlar.capacity.planner.expression;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.internal.Seconds;
import io.ashlar.capacity.queueing.Erlang;
import io.ashlar.capacity.queueing.MultiServerQueue;
import io.ashlar.capacity.queueing.QueueModel;
import io.ashlar.capacity.queueing.ServiceLevel;
import java.time.Duration;

/**
 * The M/M/c queue for formulas, in seconds. An overloaded queue has an infinite wait, so that the
 * trials of a simulation in which that happens count toward the upper end of an interval.
 */
final class QueueFunctions {
  /**
   * Times are computed for this long service time and then scaled to the real one, so that no
   * precision is lost when a {@link Duration} rounds them to nanoseconds.
   */
  private static final double REFERENCE_SECONDS = 1e6;

  private static final Duration REFERENCE_SERVICE_TIME = Seconds.toDuration(REFERENCE_SECONDS);
  private static final double MAX_LOAD = 1e6;

  private QueueFunctions() {}

  static double meanWait(double rate, double serviceTime, int servers) {
    double load = rate * serviceTime;
    return load >= servers
        ? Double.POSITIVE_INFINITY
        : Erlang.waiting(servers, load) * serviceTime / (servers - load);
  }

  static double response(double rate, double serviceTime, int servers, double percentile) {
    // A load within rounding error of the capacity counts as an overload.
    if (rate * serviceTime >= servers * (1 - 1e-12)) {
      return Double.POSITIVE_INFINITY;
    }
    MultiServerQueue queue =
        QueueModel.mmc(arrivals(rate, serviceTime), REFERENCE_SERVICE_TIME, servers);
    return Seconds.of(queue.responsePercentile(new Percent(percentile)))
        / REFERENCE_SECONDS
        * serviceTime;
  }

  static double servers(double rate, double serviceTime, double limit, double percentile) {
    double servicePercentile = -Math.log1p(-percentile) * serviceTime;
    if (servicePercentile >= limit) {
      throw new IllegalArgumentException(
          "no number of servers meets the limit of %s: the service alone takes %s at this percentile"
              .formatted(
                  NumberFormatter.seconds(limit), NumberFormatter.seconds(servicePercentile)));
    }
    ServiceLevel level =
        ServiceLevel.ofResponse(
            new Percent(percentile), Seconds.toDuration(limit / serviceTime * REFERENCE_SECONDS));
    return MultiServerQueue.serversFor(arrivals(rate, serviceTime), REFERENCE_SERVICE_TIME, level);
  }

  private static Rate arrivals(double rate, double serviceTime) {
    double load = rate * serviceTime;
    if (!(load > 0 && load <= MAX_LOAD)) {
      throw new IllegalArgumentException(
          "rate x service_time is "
              + NumberFormatter.number(load)
              + ", must be above 0 and at most a million");
    }
    return Rate.perSecond(load / REFERENCE_SECONDS);
  }
}
