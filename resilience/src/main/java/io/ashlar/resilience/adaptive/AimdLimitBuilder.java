package io.ashlar.resilience.adaptive;

import java.time.Duration;
import java.util.Objects;

/** Configures {@link ConcurrencyLimit#aimd}. Not thread-safe. */
public final class AimdLimitBuilder {
  private static final Duration LONGEST = Duration.ofDays(1);

  private int minLimit = 1;
  private int initialLimit = 20;
  private int maxLimit = 200;
  private double backoff = 0.9;
  private Duration maxLatency = Duration.ZERO;

  AimdLimitBuilder() {}

  /**
   * Sets the lowest limit. Default: 1.
   *
   * @param limit from 1 to 65,535
   * @return this builder
   * @throws IllegalArgumentException if it is out of range
   */
  public AimdLimitBuilder minLimit(int limit) {
    this.minLimit = LimitBounds.limit("minLimit", limit);
    return this;
  }

  /**
   * Sets the initial limit. Default: 20.
   *
   * @param limit from 1 to 65,535
   * @return this builder
   * @throws IllegalArgumentException if it is out of range
   */
  public AimdLimitBuilder initialLimit(int limit) {
    this.initialLimit = LimitBounds.limit("initialLimit", limit);
    return this;
  }

  /**
   * Sets the highest limit. Default: 200.
   *
   * @param limit from 1 to 65,535
   * @return this builder
   * @throws IllegalArgumentException if it is out of range
   */
  public AimdLimitBuilder maxLimit(int limit) {
    this.maxLimit = LimitBounds.limit("maxLimit", limit);
    return this;
  }

  /**
   * Sets the factor by which the limit is multiplied after a timeout. Default: 0.9.
   *
   * @param share from 0.5 to below 1
   * @return this builder
   * @throws IllegalArgumentException if the share is out of range
   */
  public AimdLimitBuilder backoff(double share) {
    if (!(share >= 0.5 && share < 1)) {
      throw new IllegalArgumentException("backoff=" + share + ", must be from 0.5 to below 1");
    }
    this.backoff = share;
    return this;
  }

  /**
   * Sets the mean latency that counts as a timeout. By default there is none, so only timeouts and
   * rejections lower the limit.
   *
   * @param latency from 1 nanosecond to one day
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public AimdLimitBuilder maxLatency(Duration latency) {
    Objects.requireNonNull(latency, "latency");
    if (latency.isNegative() || latency.isZero() || latency.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "maxLatency=" + latency + ", must be from 1 ns to " + LONGEST);
    }
    this.maxLatency = latency;
    return this;
  }

  /**
   * Builds the algorithm.
   *
   * @return a new algorithm for one bulkhead
   * @throws IllegalArgumentException unless {@code minLimit <= initialLimit <= maxLimit}
   */
  public ConcurrencyLimit build() {
    LimitBounds.ordered(minLimit, initialLimit, maxLimit);
    return new AimdLimit(minLimit, initialLimit, maxLimit, backoff, maxLatency.toNanos());
  }
}
