package io.ashlar.examples.simulators.overload;

import java.time.Duration;
import java.util.Objects;

/**
 * A simulated service: workers with one unbounded queue, first in, first out. Service times are
 * exponentially distributed.
 *
 * @param workers number of concurrent requests, from 1 to 1,000,000
 * @param meanTime mean service time, from 1 microsecond to 1 hour
 */
public record Service(int workers, Duration meanTime) {
  private static final int MAX_WORKERS = 1_000_000;
  private static final Duration MIN_MEAN_TIME = Duration.ofNanos(1_000);
  private static final Duration MAX_MEAN_TIME = Duration.ofHours(1);

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException if one of them is out of range
   */
  public Service {
    Objects.requireNonNull(meanTime, "meanTime");
    if (workers < 1 || workers > MAX_WORKERS) {
      throw new IllegalArgumentException(
          "workers=" + workers + ", must be from 1 to " + MAX_WORKERS);
    }
    if (meanTime.compareTo(MIN_MEAN_TIME) < 0 || meanTime.compareTo(MAX_MEAN_TIME) > 0) {
      throw new IllegalArgumentException(
          "meanTime=" + meanTime + ", must be from " + MIN_MEAN_TIME + " to " + MAX_MEAN_TIME);
    }
  }

  /**
   * Returns the capacity of all workers.
   *
   * @return requests per second, positive
   */
  public double capacityPerSecond() {
    return workers * 1e9 / meanTime.toNanos();
  }
}
