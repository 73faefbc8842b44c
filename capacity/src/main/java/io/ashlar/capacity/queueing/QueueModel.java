package io.ashlar.capacity.queueing;

import io.ashlar.capacity.Rate;
import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;

/**
 * A queue in the steady state: requests arrive, wait for a free server and are served in order.
 *
 * <p>Names follow Kendall's notation: arrivals / service times / servers / capacity. M stands for
 * Poisson arrivals or exponential times, G for any distribution. Implementations are immutable. The
 * factories throw an {@link IllegalArgumentException} if a rate or a service time is zero, or if
 * the queue would grow without bound.
 */
public interface QueueModel {
  /** {@return the fraction of time that a server is busy, between 0 and 1} */
  double utilization();

  /** {@return the mean time in the queue, before service} */
  Duration meanWait();

  /** {@return the mean time in the system: the wait and the service} */
  Duration meanResponse();

  /** {@return the rate at which requests are served: the arrivals that are not rejected} */
  Rate throughput();

  /** {@return the mean number of requests in the queue and in service, by Little's law} */
  double meanInSystem();

  /** {@return whether the results are an approximation, as those of G/G/c are} */
  default boolean isApproximate() {
    return false;
  }

  /**
   * Models M/M/1: one server.
   *
   * @param arrivals arrival rate
   * @param serviceTime mean time to serve one request
   * @return the queue
   */
  static MultiServerQueue mm1(Rate arrivals, Duration serviceTime) {
    return mmc(arrivals, serviceTime, 1);
  }

  /**
   * Models M/M/c: a queue in front of several identical servers.
   *
   * @param arrivals arrival rate
   * @param serviceTime mean time to serve one request
   * @param servers more than the arrival rate times the service time
   * @return the queue
   */
  static MultiServerQueue mmc(Rate arrivals, Duration serviceTime, int servers) {
    return new MultiServerQueue(
        arrivals.perSecond(), ArgumentChecks.serviceRate(serviceTime), servers);
  }

  /**
   * Models M/M/c/K: arrivals that find the system full are rejected, so any load is stable.
   *
   * @param arrivals arrival rate
   * @param serviceTime mean time to serve one request
   * @param servers at least 1
   * @param capacity requests in the queue and in service together, at least the number of servers
   * @return the queue
   */
  static FiniteQueue mmck(Rate arrivals, Duration serviceTime, int servers, int capacity) {
    return new FiniteQueue(
        arrivals.perSecond(), ArgumentChecks.serviceRate(serviceTime), servers, capacity);
  }

  /**
   * Models M/G/1: one server with service times of any distribution, by the Pollaczek-Khinchine
   * formula.
   *
   * @param arrivals arrival rate
   * @param serviceTime mean time to serve one request
   * @param standardDeviation of the service time; zero if all requests take equally long
   * @return the queue
   */
  static QueueModel mg1(Rate arrivals, Duration serviceTime, Duration standardDeviation) {
    double deviation = Checks.notNegative("standardDeviation", Seconds.of(standardDeviation));
    double variation = deviation * ArgumentChecks.serviceRate(serviceTime);
    return new GeneralQueue(
        mm1(arrivals, serviceTime), (1 + variation * variation) / 2, /* isApproximate= */ false);
  }

  /**
   * Models G/G/c by the Allen-Cunneen approximation: the wait of M/M/c, scaled by the mean of the
   * two squared coefficients of variation. It is most accurate at high utilization.
   *
   * @param arrivals arrival rate
   * @param serviceTime mean time to serve one request
   * @param servers more than the arrival rate times the service time
   * @param arrivalVariation variance of the times between arrivals over their squared mean; 1 for
   *     Poisson arrivals
   * @param serviceVariation variance of the service times over their squared mean; 0 if all take
   *     equally long
   * @return the queue, which is {@linkplain #isApproximate approximate}
   */
  static QueueModel ggc(
      Rate arrivals,
      Duration serviceTime,
      int servers,
      double arrivalVariation,
      double serviceVariation) {
    Checks.notNegative("arrivalVariation", arrivalVariation);
    Checks.notNegative("serviceVariation", serviceVariation);
    return new GeneralQueue(
        mmc(arrivals, serviceTime, servers),
        arrivalVariation / 2 + serviceVariation / 2,
        /* isApproximate= */ true);
  }
}
