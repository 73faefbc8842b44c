package io.ashlar.resilience.limiter;

import java.math.BigInteger;

/**
 * The parameters of a {@link Bucket}. Token buckets and leaky buckets differ only here.
 *
 * @param limit the limit
 * @param spacing the distance between two permits
 * @param tolerance the units by which permits may be ahead of the rate: the burst of a token
 *     bucket, 0 for a leaky bucket
 */
record BucketParameters(Limit limit, EmissionInterval spacing, long tolerance) {
  static BucketParameters of(Limit limit) {
    long size = Math.max(limit.size(), 1);
    EmissionInterval spacing = EmissionInterval.of(limit.rate(), size);
    return new BucketParameters(limit, spacing, limit.isLeakyBucket() ? 0 : size * spacing.units());
  }

  /** Returns the maximum number of permits in one request. */
  long maxPermits() {
    return Math.max(limit.size(), 1);
  }

  /** Returns the units of a number of permits that is not above {@link #maxPermits}. */
  long cost(long permits) {
    return permits * spacing.units();
  }

  /** Returns the debt of an empty bucket. */
  long capacity() {
    return allowance(spacing.units());
  }

  /**
   * Returns how far in the future, in units, the time that a request occupies may end (see {@link
   * Bucket}). Without a tolerance, this is the request's own cost, so its time must begin now.
   */
  long allowance(long cost) {
    return Math.max(tolerance, cost);
  }

  /** Returns the longest wait in nanoseconds. A leaky bucket overflows beyond this wait. */
  long longestWaitNanos() {
    return limit.isLeakyBucket()
        ? spacing.toNanos(limit.size() * spacing.units())
        : spacing.toNanos(EmissionInterval.MAX_UNITS);
  }

  /**
   * Converts a debt to different parameters: the same number of permits stays used, up to the new
   * bucket's capacity. So a raised limit helps immediately.
   */
  long debtFor(BucketParameters other, long debt) {
    BigInteger[] units =
        BigInteger.valueOf(debt)
            .multiply(BigInteger.valueOf(other.spacing.units()))
            .divideAndRemainder(BigInteger.valueOf(spacing.units()));
    BigInteger roundedUp = units[1].signum() == 0 ? units[0] : units[0].add(BigInteger.ONE);
    return roundedUp.min(BigInteger.valueOf(other.capacity())).longValueExact();
  }
}
