package io.ashlar.resilience.redis;

import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;

/**
 * Encodes a limit as the arguments of a Lua script.
 *
 * @param file the script
 * @param keyPrefix differs between the scripts, which cannot read each other's values
 * @param maxPermits the largest number of permits that one request can get
 * @param limitArguments the arguments after the number of permits
 */
record ScriptArguments(
    String file, String keyPrefix, long maxPermits, List<String> limitArguments) {
  /**
   * The largest number passed to a script. Lua's numbers are doubles, which still represent the sum
   * of two such numbers exactly.
   */
  private static final BigInteger MAX_EXACT = BigInteger.ONE.shiftLeft(52);

  /** The number of time slices in which a sliding window counts its permits. */
  private static final int SLICES = 64;

  private static final int MAX_SLICES = 100;

  /** Returns the arguments for a limit. */
  static ScriptArguments of(Limit limit) {
    return limit.isSlidingLog()
        ? slidingWindow(limit.rate(), SLICES)
        : tokenBucket(limit.rate(), limit.burstFor("a limiter in Redis"));
  }

  /**
   * Returns the arguments of a token bucket. A permit costs {@code period / permits} microseconds,
   * which need not be a whole number. The script therefore divides a microsecond into <i>parts</i>,
   * chosen so that a permit costs a whole number of them. If the cost of a full burst would then
   * exceed {@link #MAX_EXACT}, fewer parts are used and the cost of a permit is rounded up.
   */
  static ScriptArguments tokenBucket(Rate rate, long burst) {
    if (burst < 1) {
      throw new IllegalArgumentException("burst=" + burst + ", must be >= 1");
    }
    BigInteger periodNanos = BigInteger.valueOf(rate.period().toNanos());
    BigInteger divisor = BigInteger.valueOf(rate.permits()).multiply(BigInteger.valueOf(1_000));
    BigInteger partsPerMicro = divisor.divide(divisor.gcd(periodNanos));
    BigInteger cost = cost(periodNanos, partsPerMicro, divisor);
    BigInteger burstPermits = BigInteger.valueOf(burst);
    while (partsPerMicro.max(cost.multiply(burstPermits)).compareTo(MAX_EXACT) > 0) {
      if (partsPerMicro.equals(BigInteger.ONE)) {
        throw new IllegalArgumentException(
            "burst=" + burst + " at " + rate + " is too large: must refill within 142 years");
      }
      partsPerMicro = partsPerMicro.shiftRight(1);
      cost = cost(periodNanos, partsPerMicro, divisor);
    }
    return new ScriptArguments(
        "token-bucket.lua",
        "ashlar:limit:",
        burst,
        List.of(cost.toString(), partsPerMicro.toString(), cost.multiply(burstPermits).toString()));
  }

  /** Returns the cost of one permit in parts of a microsecond, rounded up. */
  private static BigInteger cost(
      BigInteger periodNanos, BigInteger partsPerMicro, BigInteger divisor) {
    BigInteger[] quotientAndRemainder =
        periodNanos.multiply(partsPerMicro).divideAndRemainder(divisor);
    return quotientAndRemainder[1].signum() == 0
        ? quotientAndRemainder[0]
        : quotientAndRemainder[0].add(BigInteger.ONE);
  }

  /** Returns the arguments of a sliding window. Its slices are rounded up to microseconds. */
  static ScriptArguments slidingWindow(Rate rate, int slices) {
    long periodNanos = rate.period().toNanos();
    if (slices < 1 || slices > MAX_SLICES || slices * 1_000L > periodNanos) {
      throw new IllegalArgumentException(
          "slices=" + slices + ", must be from 1 to " + MAX_SLICES + " microseconds of " + rate);
    }
    if (rate.permits() > MAX_EXACT.longValue()) {
      throw new IllegalArgumentException("permits=" + rate.permits() + ", must be <= " + MAX_EXACT);
    }
    long sliceMicros = (periodNanos + slices * 1_000L - 1) / (slices * 1_000L);
    return new ScriptArguments(
        "sliding-window.lua",
        "ashlar:window:",
        rate.permits(),
        List.of(
            Long.toString(rate.permits()), Integer.toString(slices), Long.toString(sliceMicros)));
  }

  /** Returns all arguments of the script for one request. */
  String[] forPermits(long permits) {
    return Stream.concat(Stream.of(Long.toString(permits)), limitArguments.stream())
        .toArray(String[]::new);
  }
}
