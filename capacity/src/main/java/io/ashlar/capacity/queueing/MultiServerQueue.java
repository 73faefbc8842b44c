package io.ashlar.capacity.queueing;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;

/**
 * M/M/c: random arrivals, exponential service times, one queue in front of identical servers. M/M/1
 * is the case of one server.
 *
 * <p>The wait is zero with probability {@code 1 - C}, C being Erlang's waiting probability, and
 * exponential with rate {@code k = servers x service - arrivals} otherwise. The response adds an
 * independent service time, which gives {@code P(R > t) = e^-st + C s (e^-st - e^-kt) / (k - s)}.
 */
public final class MultiServerQueue implements QueueModel {
  private final double arrivals;
  private final double service;
  private final int servers;
  private final double waitingProbability;

  MultiServerQueue(double arrivals, double service, int servers) {
    ArgumentChecks.stable(arrivals, service, servers);
    this.arrivals = arrivals;
    this.service = service;
    this.servers = servers;
    this.waitingProbability = Erlang.waiting(servers, arrivals / service);
  }

  /**
   * Returns how many servers meet a service level. Takes time proportional to the result, about 3
   * ns a server.
   *
   * @param rate arrival rate
   * @param serviceTime mean time to serve one request
   * @param level the objective
   * @return the smallest number of servers
   * @throws IllegalArgumentException if no number of servers is enough, because the service time
   *     alone violates the objective
   */
  public static int serversFor(Rate rate, Duration serviceTime, ServiceLevel level) {
    double arrivals = Checks.positive("rate", rate.perSecond());
    double service = ArgumentChecks.serviceRate(serviceTime);
    double allowed = 1 - level.share().fraction();
    double limit = Seconds.of(level.limit());
    boolean wait = level.measured() == ServiceLevel.Measured.WAIT;
    if (!wait && Math.exp(-service * limit) > allowed) {
      throw new IllegalArgumentException(
          ("limit=%s is too short for any number of servers: serving %s of the requests takes up to"
                  + " %s without any wait")
              .formatted(
                  NumberFormatter.seconds(limit),
                  level.share(),
                  NumberFormatter.seconds(-Math.log(allowed) / service)));
    }
    double load = arrivals / service;
    double blocking = 1;
    int servers = 0;
    while (true) {
      servers = Erlang.incrementServers(servers, load);
      blocking = Erlang.nextBlocking(blocking, servers, load);
      if (servers <= load) {
        continue;
      }
      double waiting = Erlang.waiting(servers, load, blocking);
      double spare = servers * service - arrivals;
      double late =
          wait ? waiting * Math.exp(-spare * limit) : responseAbove(limit, service, spare, waiting);
      if (late <= allowed) {
        return servers;
      }
    }
  }

  /** {@return the probability that a request waits at all (Erlang C)} */
  public double waitingProbability() {
    return waitingProbability;
  }

  /**
   * Returns a percentile of the time in the queue.
   *
   * @param percentile below 100%
   * @return the time; zero if at least that percentage of requests does not wait
   */
  public Duration waitPercentile(Percent percentile) {
    double late = tail(percentile);
    return Seconds.toDuration(
        late >= waitingProbability ? 0 : Math.log(waitingProbability / late) / spare());
  }

  /**
   * {@return a percentile of the time in the queue and in service}
   *
   * @param percentile below 100%
   */
  public Duration responsePercentile(Percent percentile) {
    double late = tail(percentile);
    if (late == 1) {
      return Duration.ZERO;
    }
    double low = 0;
    double high = 1 / service;
    while (responseAbove(high, service, spare(), waitingProbability) > late) {
      low = high;
      high *= 2;
    }
    while (high - low > 1e-14 * high) {
      double middle = (low + high) / 2;
      if (responseAbove(middle, service, spare(), waitingProbability) > late) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return Seconds.toDuration(high);
  }

  @Override
  public double utilization() {
    return arrivals / (service * servers);
  }

  @Override
  public Duration meanWait() {
    return Seconds.toDuration(waitSeconds());
  }

  @Override
  public Duration meanResponse() {
    return Seconds.toDuration(waitSeconds() + serviceSeconds());
  }

  @Override
  public Rate throughput() {
    return Rate.perSecond(arrivals);
  }

  @Override
  public double meanInSystem() {
    return arrivals * (waitSeconds() + serviceSeconds());
  }

  @Override
  public String toString() {
    return "M/M/%s with %s at %s utilization"
        .formatted(servers, throughput(), new Percent(utilization()));
  }

  double waitSeconds() {
    return waitingProbability / spare();
  }

  double serviceSeconds() {
    return 1 / service;
  }

  private double spare() {
    return service * servers - arrivals;
  }

  /** {@return P(R > time), without a cancellation where the two rates are close or equal} */
  private static double responseAbove(double time, double service, double spare, double waiting) {
    double slower = Math.min(service, spare);
    double difference = Math.abs(spare - service);
    double between =
        difference * time < 1e-12 ? time : -Math.expm1(-difference * time) / difference;
    return Math.exp(-service * time) + waiting * service * Math.exp(-slower * time) * between;
  }

  private static double tail(Percent percentile) {
    if (percentile.fraction() >= 1) {
      throw new IllegalArgumentException("percentile=" + percentile + ", must be below 100 %");
    }
    return 1 - percentile.fraction();
  }
}
