package io.ashlar.capacity.queueing;

import io.ashlar.capacity.Rate;
import io.ashlar.capacity.text.Seconds;
import java.time.Duration;

/** Validates arguments. Each exception message includes the argument's name and value. */
final class ArgumentChecks {
  private ArgumentChecks() {}

  static double notNegative(String name, double value) {
    if (!(value >= 0 && value < Double.POSITIVE_INFINITY)) {
      throw new IllegalArgumentException(name + "=" + value + ", must be finite and at least 0");
    }
    return value;
  }

  static double positive(String name, double value) {
    if (!(value > 0 && value < Double.POSITIVE_INFINITY)) {
      throw new IllegalArgumentException(name + "=" + value + ", must be finite and above 0");
    }
    return value;
  }

  static void probability(String name, double value) {
    if (!(value > 0 && value <= 1)) {
      throw new IllegalArgumentException(name + "=" + value + ", must be above 0 and at most 1");
    }
  }

  static void atLeast(String name, int value, int min) {
    if (value < min) {
      throw new IllegalArgumentException(name + "=" + value + ", must be at least " + min);
    }
  }

  /** {@return the rate at which one server works, per second} */
  static double serviceRate(Duration serviceTime) {
    return 1 / positive("serviceTime", Seconds.of(serviceTime));
  }

  /** Checks that a queue does not grow without bound. */
  static void stable(double arrivals, double service, int servers) {
    positive("arrivals", arrivals);
    positive("service", service);
    atLeast("servers", servers, 1);
    if (arrivals >= service * servers * (1 - 1e-15)) {
      throw new IllegalArgumentException(
          "arrivals=%s, must be below the capacity of %s x %s: the queue grows without bound"
              .formatted(Rate.perSecond(arrivals), servers, Rate.perSecond(service)));
    }
  }
}
