package io.ashlar.capacity.scalability;

import io.ashlar.capacity.internal.Checks;

/**
 * One measurement of a load test.
 *
 * @param load users, connections, threads or machines, from 1 to 10^9
 * @param throughput requests per second at that load, from 0 to 10^15
 */
public record LoadPoint(double load, double throughput) {

  /**
   * Creates a measurement.
   *
   * @param load users, connections, threads or machines, from 1 to 10^9
   * @param throughput requests per second at that load, from 0 to 10^15
   * @throws IllegalArgumentException if a value is out of range
   */
  public LoadPoint {
    Checks.between("load", load, 1, 1_000_000_000);
    throughput = Checks.between("throughput", throughput, 0, 1_000_000_000_000_000L);
  }
}
