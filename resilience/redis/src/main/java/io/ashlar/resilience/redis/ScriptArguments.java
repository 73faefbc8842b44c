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
  /** Sums of two such numbers are exact in Lua, whose numbers are doubles. */
  private static final BigInteger MAX_EXACT = BigInteger.ONE.shiftLeft(52);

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
   * a ratio of two integers: a number of parts, some of which make a microsecond. It is exact
   * unless Lua could not count the cost of the burst; then it is rounded up as little as necessary.
   */
  static ScriptArguments tokenBucket(Rate rate, long burst) {
    if (burst < 1) {
      throw new IllegalArgumentException("burst=" + burst + ", must be >= 1");
    }
    BigInteger nanos = BigInteger.valueOf(rate.period().toNanos());
    BigInteger divisor = BigInteger.valueOf(rate.permits()).multiply(BigInteger.valueOf(1_000));
    BigInteger parts = divisor.divide(divisor.gcd(nanos));
    BigInteger cost = cost(nanos, parts, divisor);
    BigInteger bucket = BigInteger.valueOf(burst);
    while (parts.max(cost.multiply(bucket)).compareTo(MAX_EXACT) > 0) {
      if (parts.equals(BigInteger.ONE)) {
        throw new IllegalArgumentException(
            "burst=" + burst + " at " + rate + " is too large: must refill within 142 years");
      }
      parts = parts.shiftRight(1);
      cost = cost(nanos, parts, divisor);
    }
    return new ScriptArguments(
        "token-bucket.lua",
        "ashlar:limit:",
        burst,
        List.of(cost.toString(), parts.toString(), cost.multiply(bucket).toString()));
  }

  private static BigInteger cost(BigInteger nanos, BigInteger parts, BigInteger divisor) {
    BigInteger[] quotientAndRemainder = nanos.multiply(parts).divideAndRemainder(divisor);
    return quotientAndRemainder[1].signum() == 0
        ? quotientAndRemainder[0]
        : quotientAndRemainder[0].add(BigInteger.ONE);
  }

  /** Returns the arguments of a sliding window. Its slices are rounded up to microseconds. */
  static ScriptArguments slidingWindow(Rate rate, int slices) {
    long nanos = rate.period().toNanos();
    if (slices < 1 || slices > MAX_SLICES || slices * 1_000L > nanos) {
      throw new IllegalArgumentException(
          "slices=" + slices + ", must be from 1 to " + MAX_SLICES + " microseconds of " + rate);
    }
    if (rate.permits() > MAX_EXACT.longValue()) {
      throw new IllegalArgumentException("permits=" + rate.permits() + ", must be <= " + MAX_EXACT);
    }
    long micros = (nanos + slices * 1_000L - 1) / (slices * 1_000L);
    return new ScriptArguments(
        "sliding-window.lua",
        "ashlar:window:",
        rate.permits(),
        List.of(Long.toString(rate.permits()), Integer.toString(slices), Long.toString(micros)));
  }

  /** Returns all arguments of the script for one request. */
  String[] forPermits(long permits) {
    return Stream.concat(Stream.of(Long.toString(permits)), limitArguments.stream())
        .toArray(String[]::new);
  }
}
