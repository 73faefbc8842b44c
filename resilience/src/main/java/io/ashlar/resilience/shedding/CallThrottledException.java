package io.ashlar.resilience.shedding;

import io.ashlar.resilience.CallRejectedException;

/** The rejection of a {@link ClientThrottle}. */
final class CallThrottledException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /** The probability of the rejection. */
  private final double probability;

  /**
   * Creates a rejection.
   *
   * @param name the throttle
   * @param probability the current probability of a rejection, from 0 to 1
   */
  CallThrottledException(String name, double probability) {
    super(name, 0);
    this.probability = probability;
  }

  /** {@return the probability of the rejection, from 0 to 1} */
  double probability() {
    return probability;
  }

  @Override
  public String getMessage() {
    return "throttle " + name() + " rejected the call, probability=" + probability;
  }
}
