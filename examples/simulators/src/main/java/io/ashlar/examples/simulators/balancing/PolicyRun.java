package io.ashlar.examples.simulators.balancing;

import java.time.Duration;
import java.util.Arrays;

/**
 * The result of a scenario with one policy, summed over its seeds. The latencies include only the
 * calls that began after the warm-up. A call that is still running at the end is recorded with the
 * time that it has taken so far. Immutable after the simulation.
 */
final class PolicyRun {
  private static final double NANOS_PER_SECOND = 1e9;

  private final Scenario scenario;
  private final Latencies latencies = new Latencies();

  /** The calls of each server in each second, warm-up included. */
  private final int[][] calls;

  /** The time in which each server was busy after the warm-up. */
  private final long[] busyNanos;

  private long failedCalls;

  /** The number of simulations that this result sums up. */
  private int seeds;

  PolicyRun(Scenario scenario) {
    int seconds = (int) Math.ceil(scenario.end().toNanos() / NANOS_PER_SECOND);
    this.scenario = scenario;
    this.calls = new int[scenario.servers().size()][seconds];
    this.busyNanos = new long[scenario.servers().size()];
  }

  void recordSent(int server, long nowNanos) {
    calls[server][(int) (nowNanos / NANOS_PER_SECOND)]++;
  }

  void recordEnd(long startNanos, long nowNanos, boolean success) {
    if (startNanos >= scenario.warmUp().toNanos()) {
      latencies.add(nowNanos - startNanos);
      failedCalls += success ? 0 : 1;
    }
  }

  /** Ends one simulation, given the time for which each server was busy after the warm-up. */
  void finishSimulation(long[] serverBusyNanos) {
    Arrays.setAll(busyNanos, server -> busyNanos[server] + serverBusyNanos[server]);
    seeds++;
  }

  /** Adds the result of the same scenario with another seed. */
  void add(PolicyRun other) {
    latencies.addAll(other.latencies);
    failedCalls += other.failedCalls;
    seeds += other.seeds;
    for (int server = 0; server < calls.length; server++) {
      busyNanos[server] += other.busyNanos[server];
      for (int second = 0; second < calls[server].length; second++) {
        calls[server][second] += other.calls[server][second];
      }
    }
  }

  /** Returns the scenario with its first seed. */
  public Scenario scenario() {
    return scenario;
  }

  /**
   * Returns the latency that a share of the calls did not exceed, with an error of one percent.
   *
   * @param share 0.99 for the 99th percentile
   */
  public Duration latency(double share) {
    return Duration.ofNanos((long) latencies.nanosAt(share));
  }

  /** Returns the share of rejected calls. */
  public double failedShare() {
    return latencies.total() == 0 ? 0 : (double) failedCalls / latencies.total();
  }

  /** Returns the share of the time in which a server was busy. */
  public double utilization(int server) {
    return busyNanos[server] / ((double) scenario.length().toNanos() * seeds);
  }

  /**
   * Returns Jain's index of the servers' utilization: 1 if all were equally busy, {@code 1/n} if
   * one of {@code n} did all the work.
   */
  public double fairness() {
    double sum = Arrays.stream(busyNanos).asDoubleStream().sum();
    double squares = Arrays.stream(busyNanos).asDoubleStream().map(busy -> busy * busy).sum();
    return squares == 0 ? 1 : sum * sum / (busyNanos.length * squares);
  }

  /**
   * Returns a server's number of calls in a period, divided by the average of all servers.
   *
   * @param from the first second of the period, counted from the start of the warm-up
   * @param to the end of the period in seconds, exclusive
   */
  public double relativeCalls(int server, int from, int to) {
    double all = 0;
    for (int[] perSecond : calls) {
      all += Arrays.stream(perSecond, from, to).sum();
    }
    return all == 0 ? 0 : calls.length * Arrays.stream(calls[server], from, to).sum() / all;
  }
}
