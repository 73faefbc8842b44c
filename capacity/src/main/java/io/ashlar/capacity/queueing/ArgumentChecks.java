package io.ashlar.capacity.queueing;

import io.ashlar.capacity.Rate;
import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;

/**
 * Validates the arguments of queues. Each exception message includes the argument's name and value.
 */
final class ArgumentChecks {
  /** Limits servers, loads and capacities, because the work is proportional to them. */
  static final int MAX_SIZE = 100_000_000;

  private ArgumentChecks() {}

  static void probability(String name, double value) {
    if (!(value > 0 && value <= 1)) {
      throw new IllegalArgumentException(name + "=" + value + ", must be above 0 and at most 1");
    }
  }

  static void servers(int servers, int min) {
    Checks.count("servers", servers, min, MAX_SIZE);
  }

  /** {@return the rate at which one server works, per second} */
  static double serviceRate(Duration serviceTime) {
    return 1 / Checks.positive("serviceTime", Seconds.of(serviceTime));
  }

  /** Checks that a queue does not grow without bound. */
  static void stable(double arrivals, double service, int servers) {
    Checks.positive("arrivals", arrivals);
    Checks.positive("service", service);
    servers(servers, 1);
    if (arrivals >= service * servers * (1 - 1e-15)) {
      throw new IllegalArgumentException(
          "arrivals=%s, must be below the capacity of %s x %s: the queue grows without bound"
              .formatted(Rate.perSecond(arrivals), servers, Rate.perSecond(service)));
    }
  }
}
