package io.ashlar.resilience.limiter;

/**
 * The state of a token bucket or a leaky bucket: how long it takes until it is full again.
 * Immutable.
 *
 * <p>This is the generic cell rate algorithm (GCRA; ITU-T I.371, annex A). Each permit occupies a
 * stretch of time as long as the {@link EmissionInterval}, and stretches follow each other without
 * overlap. The <em>debt</em> is the time until the last one ends. A request may proceed when its
 * own stretch ends no later than an allowance from now. With the allowance of n permits, this is
 * exactly a token bucket of capacity n, without a timer that adds tokens.
 *
 * <p><b>The bound.</b> Each permit granted at g has its own stretch inside [g, g + allowance]. So
 * the permits granted in any interval of length W have disjoint stretches inside W + allowance, and
 * there are at most (W + allowance) / spacing of them.
 *
 * @param parameters the parameters of the limit
 * @param atNanos the time at which the debt was computed. For earlier times the debt is the same,
 *     so a clock that moves backward grants nothing twice
 * @param debt in the units of the emission interval
 */
record Bucket(BucketParameters parameters, long atNanos, long debt) {
  /** Returns the debt at another time. */
  long debtAt(long nowNanos) {
    return Math.max(debt - parameters.spacing().toUnits(Math.max(nowNanos - atNanos, 0)), 0);
  }

  /**
   * Returns the nanoseconds until permits are free: 0 if they are free now, or {@link
   * RateLimiter#NEVER}.
   */
  long waitFor(long permits, long nowNanos) {
    if (permits > parameters.maxPermits()) {
      return RateLimiter.NEVER;
    }
    long cost = parameters.cost(permits);
    long excess = debtAt(nowNanos) + cost - parameters.allowance(cost);
    return excess <= 0 ? 0 : parameters.spacing().toNanos(excess) + Math.max(atNanos - nowNanos, 0);
  }

  /** Returns the bucket after permits were taken or reserved. */
  Bucket charge(long permits, long nowNanos) {
    return new Bucket(
        parameters,
        nowNanos - atNanos < 0 ? atNanos : nowNanos,
        debtAt(nowNanos) + parameters.cost(permits));
  }

  long availablePermits(long nowNanos) {
    return Math.max(parameters.capacity() - debtAt(nowNanos), 0) / parameters.spacing().units();
  }

  /** Returns this bucket under another limit, which takes effect after the last reservation. */
  Bucket withParameters(BucketParameters other, long nowNanos) {
    long owed = debtAt(nowNanos);
    long reservedNanos =
        parameters.spacing().toNanos(Math.max(owed - parameters.capacity(), 0))
            + Math.max(atNanos - nowNanos, 0);
    return new Bucket(
        other,
        nowNanos + reservedNanos,
        reservedNanos > 0 ? other.capacity() : parameters.debtFor(other, owed));
  }
}
