package io.ashlar.examples.simulators.overload;

import java.util.Arrays;
import java.util.OptionalInt;

/**
 * The result of a simulation by second. Seconds are counted from 0, and ranges exclude their end. A
 * request belongs to the second of its arrival, whenever it completed. Therefore, the simulation
 * continues for half a minute after the end. Immutable.
 */
public final class OverloadRun {
  /** The client has recovered when more than this share of requests succeeds. */
  private static final double RECOVERED_GOODPUT = 0.9;

  /**
   * Smallest number of requests for a meaningful share. With fewer, random variation could decide.
   */
  private static final int ENOUGH_REQUESTS = 200;

  private static final int MAX_WINDOW_SECONDS = 10;

  private final OverloadScenario scenario;
  private final Counts counts;

  /** Counts by second. Only the simulation writes them, before it returns the run. */
  static final class Counts {
    /** Requests that arrived in a second. */
    final int[] requests;

    /** Successful requests among them. */
    final int[] good;

    /** Attempts for requests that arrived in a second. */
    final int[] attempts;

    /** Attempts made in a second. */
    final int[] sent;

    Counts(int seconds) {
      requests = new int[seconds];
      good = new int[seconds];
      attempts = new int[seconds];
      sent = new int[seconds];
    }
  }

  OverloadRun(OverloadScenario scenario, Counts counts) {
    this.scenario = scenario;
    this.counts = counts;
  }

  /** {@return the scenario} */
  public OverloadScenario scenario() {
    return scenario;
  }

  /**
   * Returns the length of the simulation.
   *
   * @return seconds
   */
  public int seconds() {
    return counts.requests.length;
  }

  /**
   * Returns the share of requests that succeeded before the client gave up.
   *
   * @param from first second
   * @param to last second, exclusive
   * @return from 0 to 1; 1 if there were no requests
   * @throws IllegalArgumentException if the range is empty or outside of the simulation
   */
  public double goodput(int from, int to) {
    return perRequest(counts.good, from, to);
  }

  /**
   * Returns the number of attempts per request that reached the service.
   *
   * @param from first second
   * @param to last second, exclusive
   * @return not negative; 1 if there were no requests
   * @throws IllegalArgumentException if the range is empty or outside of the simulation
   */
  public double amplification(int from, int to) {
    return perRequest(counts.attempts, from, to);
  }

  /**
   * Returns the attempts that reached the service as a share of its capacity.
   *
   * @param from first second
   * @param to last second, exclusive
   * @return not negative; above 1, the service cannot keep up
   * @throws IllegalArgumentException if the range is empty or outside of the simulation
   */
  public double pressure(int from, int to) {
    checkRange(from, to);
    return sum(counts.sent, from, to) / ((to - from) * scenario.service().capacityPerSecond());
  }

  private double perRequest(int[] counted, int from, int to) {
    checkRange(from, to);
    double requests = sum(counts.requests, from, to);
    return requests == 0 ? 1 : sum(counted, from, to) / requests;
  }

  private void checkRange(int from, int to) {
    if (from < 0 || from >= to || to > seconds()) {
      throw new IllegalArgumentException(
          "from=" + from + ", to=" + to + ", must be a range within " + seconds() + " s");
    }
  }

  private static double sum(int[] counted, int from, int to) {
    return Arrays.stream(counted, from, to).asLongStream().sum();
  }

  /**
   * Returns when the client had recovered: the first second after the overload from which more than
   * 90% of the requests succeeded until the end. The share is computed for each second, or for
   * windows of up to ten seconds, so that each contains 200 requests.
   *
   * @return seconds from the beginning; empty if the client did not recover
   */
  public OptionalInt recoverySecond() {
    int surgeEnd = surgeEndSecond();
    int windowSeconds = windowSeconds();
    int last = seconds() - windowSeconds;
    int from = last;
    while (from >= surgeEnd && goodput(from, from + windowSeconds) > RECOVERED_GOODPUT) {
      from--;
    }
    return from == last ? OptionalInt.empty() : OptionalInt.of(from + 1);
  }

  /** Returns the first full second after the overload. */
  int surgeEndSecond() {
    return (int) scenario.demand().surgeEnd().plusNanos(999_999_999).toSeconds();
  }

  /**
   * Returns the length of a window in which {@link #ENOUGH_REQUESTS} requests are expected, from
   * one to ten seconds.
   */
  int windowSeconds() {
    double rate = scenario.demand().load() * scenario.service().capacityPerSecond();
    return (int) Math.clamp(Math.ceil(ENOUGH_REQUESTS / rate), 1, MAX_WINDOW_SECONDS);
  }
}
