package io.ashlar.cache.expiry;

import java.time.Duration;

/** Converts durations to nanoseconds. Durations of more than 292 years saturate. */
public final class Durations {
  private Durations() {}

  public static long saturatedNanos(Duration duration) {
    try {
      return duration.toNanos();
    } catch (ArithmeticException tooLong) {
      return duration.isNegative() ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
  }
}
