package io.ashlar.examples.simulators.balancing;

import java.time.Duration;

/**
 * A time in which a server is slow or rejects calls.
 *
 * @param from its start, from the beginning of the simulation
 * @param to its end
 * @param slowdown the factor by which calls take longer, up to 1,000; 0 if the server immediately
 *     rejects all new calls
 */
record Episode(Duration from, Duration to, double slowdown) {
  private static final double MAX_SLOWDOWN = 1_000;

  Episode {
    if (to.compareTo(from) < 0) {
      throw new IllegalArgumentException(
          "from=" + from + ", to=" + to + ", from must not be after to");
    }
    if (!(slowdown >= 0 && slowdown <= MAX_SLOWDOWN)) {
      throw new IllegalArgumentException(
          "slowdown=" + slowdown + ", must be from 0 to " + MAX_SLOWDOWN);
    }
  }

  boolean covers(long nanos) {
    return nanos >= from.toNanos() && nanos < to.toNanos();
  }
}
