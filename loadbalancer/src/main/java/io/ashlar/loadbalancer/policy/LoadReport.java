package io.ashlar.loadbalancer.policy;

/**
 * The load of a server, as reported by the server.
 *
 * @param inFlight running calls of all clients; not negative
 * @param latencyNanos the expected latency of a further call; not negative, 0 if it is unknown
 */
public record LoadReport(int inFlight, long latencyNanos) {
  /**
   * Checks the components.
   *
   * @throws IllegalArgumentException if one of them is negative
   */
  public LoadReport {
    if (inFlight < 0 || latencyNanos < 0) {
      throw new IllegalArgumentException(
          "inFlight=" + inFlight + ", latencyNanos=" + latencyNanos + ", must not be negative");
    }
  }
}
