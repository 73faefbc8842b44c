package io.ashlar.examples.simulators.balancing;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * A server that serves one call at a time, in the order of their arrival.
 *
 * @param meanTime the mean service time, above 0, at most an hour
 * @param times the distribution of service times
 * @param episodes the times in which it is slow or rejects calls
 */
record ServerModel(Duration meanTime, ServiceTimes times, List<Episode> episodes) {
  private static final Duration MAX_MEAN_TIME = Duration.ofHours(1);

  ServerModel {
    Objects.requireNonNull(times, "times");
    if (meanTime.isNegative() || meanTime.isZero() || meanTime.compareTo(MAX_MEAN_TIME) > 0) {
      throw new IllegalArgumentException(
          "meanTime=" + meanTime + ", must be above 0 and at most " + MAX_MEAN_TIME);
    }
    episodes = List.copyOf(episodes);
  }

  /** Returns the factor by which calls take longer at a time; 0 if they are rejected. */
  double slowdownAt(long nanos) {
    double slowdown = 1;
    for (Episode episode : episodes) {
      slowdown *= episode.covers(nanos) ? episode.slowdown() : 1;
    }
    return slowdown;
  }

  /** Returns the calls per second that it can serve at the beginning. */
  double capacity() {
    double slowdown = slowdownAt(0);
    return slowdown == 0 ? 0 : 1e9 / (slowdown * meanTime.toNanos());
  }
}
