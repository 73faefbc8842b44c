package io.ashlar.resilience.limiter;

import java.math.BigInteger;

/**
 * The distance between two permits of a rate, as an integer number of a time unit that is chosen to
 * fit.
 *
 * <p><b>Why.</b> Three permits a second are 333,333,333.3 ns apart. Rounding that to nanoseconds is
 * an error of 1 in 10<sup>9</sup>, for fast rates up to a half, and it accumulates. So time is
 * counted in units of 1/q ns, where p/q is the distance as a reduced fraction: the distance is
 * exactly p units, and no permit is early or late by rounding, not even after 10<sup>18</sup> of
 * them.
 *
 * <p><b>Bounds.</b> A time and a debt must fit into a long together: q is at most 2<sup>30</sup>
 * and the debt at most 2<sup>60</sup> units. A rate that would need more (a large prime number of
 * permits a day, with an equally large burst) gets the finest unit that fits, and the distance is
 * rounded <em>up</em>: it never grants more than configured, and less by at most 1 in
 * 2<sup>20</sup>, usually by less than 1 in 2<sup>40</sup>.
 *
 * @param unitsPerNano q
 * @param units p, the distance between two permits
 */
record EmissionInterval(long unitsPerNano, long units) {
  /** The most units a debt may have. Four times that is still a positive long. */
  static final long MAX_UNITS = 1L << 60;

  private static final long MAX_UNITS_PER_NANO = 1L << 30;
  private static final long MIN_UNITS_WHEN_ROUNDED = 1L << 20;

  /** Returns the spacing of a rate of which up to {@code burst} permits can be counted. */
  static EmissionInterval of(Rate rate, long burst) {
    BigInteger period = BigInteger.valueOf(rate.periodNanos());
    BigInteger permits = BigInteger.valueOf(rate.permits());
    BigInteger divisor = period.gcd(permits);
    BigInteger maxUnits = BigInteger.valueOf(MAX_UNITS);
    BigInteger p = period.divide(divisor);
    BigInteger q = permits.divide(divisor);
    if (q.compareTo(BigInteger.valueOf(MAX_UNITS_PER_NANO)) <= 0
        && p.multiply(BigInteger.valueOf(burst)).compareTo(maxUnits) <= 0) {
      return new EmissionInterval(q.longValueExact(), p.longValueExact());
    }
    BigInteger finest =
        maxUnits
            .multiply(permits)
            .divide(period.multiply(BigInteger.valueOf(burst)))
            .min(BigInteger.valueOf(MAX_UNITS_PER_NANO));
    BigInteger[] rounded = period.multiply(finest).divideAndRemainder(permits);
    BigInteger units = rounded[1].signum() == 0 ? rounded[0] : rounded[0].add(BigInteger.ONE);
    if (units.compareTo(BigInteger.valueOf(MIN_UNITS_WHEN_ROUNDED)) < 0) {
      throw new IllegalArgumentException(
          "rate="
              + rate
              + " with burst="
              + burst
              + " cannot be represented in 64 bits: lower the rate or the burst");
    }
    return new EmissionInterval(finest.longValueExact(), units.longValueExact());
  }

  /** Converts a number of units to nanoseconds, rounded up. */
  long toNanos(long duration) {
    return unitsPerNano == 1 ? duration : Math.ceilDiv(duration, unitsPerNano);
  }

  /**
   * Converts nanoseconds that are not negative to units, or to {@link Long#MAX_VALUE} if they do
   * not fit.
   */
  long toUnits(long nanos) {
    long product = nanos * unitsPerNano;
    return Math.multiplyHigh(nanos, unitsPerNano) != 0 || product < 0 ? Long.MAX_VALUE : product;
  }
}
