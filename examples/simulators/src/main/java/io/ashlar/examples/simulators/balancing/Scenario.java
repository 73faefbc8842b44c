package io.ashlar.examples.simulators.balancing;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Servers, and the clients that call them.
 *
 * @param servers from 1 to 1,000
 * @param load the rate of calls, divided by the rate that the servers can serve at the beginning;
 *     above 0, at most 10
 * @param arrivals the times between calls
 * @param balancers the number of independent balancers, from 1 to 1,000
 * @param warmUp the time at the start in which calls are not measured
 * @param length the time in which calls are measured, above 0
 * @param seed the seed of all random numbers
 */
record Scenario(
    List<ServerModel> servers,
    double load,
    Arrivals arrivals,
    int balancers,
    Duration warmUp,
    Duration length,
    long seed) {
  private static final int MAX_COUNT = 1_000;
  private static final double MAX_LOAD = 10;
  private static final Duration MAX_DURATION = Duration.ofDays(1);

  Scenario {
    Objects.requireNonNull(arrivals, "arrivals");
    servers = List.copyOf(servers);
    requireCount("servers", servers.size());
    requireCount("balancers", balancers);
    if (!(load > 0 && load <= MAX_LOAD)) {
      throw new IllegalArgumentException("load=" + load + ", must be above 0 and <= " + MAX_LOAD);
    }
    if (warmUp.isNegative() || warmUp.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          "warmUp=" + warmUp + ", must be from 0 to " + MAX_DURATION);
    }
    if (length.isNegative() || length.isZero() || length.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          "length=" + length + ", must be above 0 and at most " + MAX_DURATION);
    }
    if (servers.stream().allMatch(server -> server.capacity() == 0)) {
      throw new IllegalArgumentException("no server serves calls at the beginning: " + servers);
    }
  }

  private static void requireCount(String name, int number) {
    if (number < 1 || number > MAX_COUNT) {
      throw new IllegalArgumentException(name + "=" + number + ", must be from 1 to " + MAX_COUNT);
    }
  }

  /** Returns the scenario with another seed. */
  public Scenario withSeed(long newSeed) {
    return new Scenario(servers, load, arrivals, balancers, warmUp, length, newSeed);
  }

  /** Returns the end, from the beginning of the warm-up. */
  Duration end() {
    return warmUp.plus(length);
  }

  /** Returns the mean time between two calls. */
  double gapNanos() {
    return 1e9 / (load * servers.stream().mapToDouble(ServerModel::capacity).sum());
  }
}
