package io.ashlar.examples.simulators.overload;

import java.time.Duration;
import java.util.Objects;

/**
 * A scenario: a service, its requests, and a temporary overload.
 *
 * @param service the service
 * @param demand the requests
 * @param length length of the simulation; it must end at least 30 seconds after the overload
 * @param seed seed of all random numbers
 */
public record OverloadScenario(Service service, Demand demand, Duration length, long seed) {
  private static final Duration MIN_TIME_AFTER_SURGE = Duration.ofSeconds(30);
  private static final double MAX_REQUESTS = 50_000_000;

  /**
   * Checks the length.
   *
   * @throws IllegalArgumentException if fewer than 30 seconds remain after the overload, or if
   *     there would be more than 50 million requests
   */
  public OverloadScenario {
    Objects.requireNonNull(service, "service");
    Objects.requireNonNull(demand, "demand");
    Objects.requireNonNull(length, "length");
    Duration minLength = demand.surgeEnd().plus(MIN_TIME_AFTER_SURGE);
    if (length.compareTo(minLength) < 0) {
      throw new IllegalArgumentException(
          "length="
              + length
              + ", must be >= "
              + minLength
              + ": 30 s beyond the end of the overload");
    }
    // The load and the surge are multiples of the capacity, so this is how long the service would
    // need for all requests.
    double secondsOfWork =
        demand.load() * length.minus(demand.surgeLength()).toSeconds()
            + demand.surge() * demand.surgeLength().toSeconds();
    double requests = secondsOfWork * service.capacityPerSecond();
    if (requests > MAX_REQUESTS) {
      throw new IllegalArgumentException(
          "requests=" + (long) requests + ", must be <= " + (long) MAX_REQUESTS);
    }
  }

  /**
   * {@return a scenario of five minutes with ten workers that take 10 milliseconds per request} The
   * load is 70% of their capacity, and 250% during ten seconds.
   *
   * @param seed seed of all random numbers
   */
  public static OverloadScenario ofDefaults(long seed) {
    return new OverloadScenario(
        new Service(10, Duration.ofMillis(10)),
        new Demand(0.7, 2.5, Duration.ofSeconds(30), Duration.ofSeconds(10)),
        Duration.ofMinutes(5),
        seed);
  }

  /** Returns the number of full seconds. */
  int seconds() {
    return (int) length.toSeconds();
  }
}
