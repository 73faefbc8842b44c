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
  /** Times are computed for this service time and then scaled, which keeps all their digits. */
  private static final double UNIT = 1e6;

  private static final Duration SERVICE = Seconds.toDuration(UNIT);
  private static final double MAX_LOAD = 1e6;

  private QueueFunctions() {}

  static double meanWait(double rate, double time, int servers) {
    double load = rate * time;
    return load >= servers
        ? Double.POSITIVE_INFINITY
        : Erlang.waiting(servers, load) * time / (servers - load);
  }

  static double response(double rate, double time, int servers, double percentile) {
    if (rate * time >= servers * (1 - 1e-12)) {
      return Double.POSITIVE_INFINITY;
    }
    MultiServerQueue queue = QueueModel.mmc(arrivals(rate, time), SERVICE, servers);
    return Seconds.of(queue.responsePercentile(new Percent(percentile))) / UNIT * time;
  }

  static double servers(double rate, double time, double limit, double percentile) {
    double alone = -Math.log1p(-percentile) * time;
    if (alone >= limit) {
      throw new IllegalArgumentException(
          "no number of servers meets the limit of %s: the service alone takes %s at this percentile"
              .formatted(NumberFormatter.seconds(limit), NumberFormatter.seconds(alone)));
    }
    ServiceLevel level =
        ServiceLevel.ofResponse(new Percent(percentile), Seconds.toDuration(limit / time * UNIT));
    return MultiServerQueue.serversFor(arrivals(rate, time), SERVICE, level);
  }

  private static Rate arrivals(double rate, double time) {
    double load = rate * time;
    if (!(load > 0 && load <= MAX_LOAD)) {
      throw new IllegalArgumentException(
          "rate x service_time is "
              + NumberFormatter.number(load)
              + ", must be above 0 and at most a million");
    }
    return Rate.perSecond(load / UNIT);
  }
}
