package io.ashlar.capacity.queueing;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;
import java.util.Objects;

/**
 * A latency objective: the given percentage of requests must stay within a time limit.
 *
 * @param share above 0% and below 100%; 99% for the 99th percentile
 * @param limit the longest time, above zero
 * @param measured whether the limit applies to the wait or to the response time
 */
public record ServiceLevel(Percent share, Duration limit, Measured measured) {
  /** The latency that a service level limits. */
  public enum Measured {
    /** The time in the queue. */
    WAIT,
    /** The time in the queue and in service. */
    RESPONSE
  }

  /**
   * Creates a service level.
   *
   * @param share above 0% and below 100%; 99% for the 99th percentile
   * @param limit the longest time, above zero
   * @param measured whether the limit applies to the wait or to the response time
   * @throws IllegalArgumentException if a value is out of range
   */
  public ServiceLevel {
    if (!(share.fraction() > 0 && share.fraction() < 1)) {
      throw new IllegalArgumentException("share=" + share + ", must be above 0 % and below 100 %");
    }
    Checks.positive("limit", Seconds.of(limit));
    Objects.requireNonNull(measured, "measured");
  }

  /**
   * Creates an objective for the time in the queue.
   *
   * @param share 99% for the 99th percentile
   * @param limit the longest wait
   * @return the service level
   */
  public static ServiceLevel ofWait(Percent share, Duration limit) {
    return new ServiceLevel(share, limit, Measured.WAIT);
  }

  /**
   * Creates an objective for the response time.
   *
   * @param share 99% for the 99th percentile
   * @param limit the longest response time
   * @return the service level
   */
  public static ServiceLevel ofResponse(Percent share, Duration limit) {
    return new ServiceLevel(share, limit, Measured.RESPONSE);
  }
}
