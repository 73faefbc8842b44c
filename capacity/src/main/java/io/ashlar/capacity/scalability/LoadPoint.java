package io.ashlar.capacity.scalability;

/**
 * One measurement of a load test.
 *
 * @param load users, connections, threads or machines, above 0
 * @param throughput requests per second at that load, not negative
 */
public record LoadPoint(double load, double throughput) {

  /**
   * Creates a measurement.
   *
   * @param load users, connections, threads or machines, above 0
   * @param throughput requests per second at that load, not negative
   * @throws IllegalArgumentException if a value is out of range
   */
  public LoadPoint {
    if (!(load > 0 && load < Double.POSITIVE_INFINITY)) {
      throw new IllegalArgumentException("load=" + load + ", must be finite and above 0");
    }
    if (!(throughput >= 0 && throughput < Double.POSITIVE_INFINITY)) {
      throw new IllegalArgumentException(
          "throughput=" + throughput + ", must be finite and at least 0");
    }
  }
}
