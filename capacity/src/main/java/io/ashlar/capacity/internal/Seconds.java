package io.ashlar.capacity.internal;

import java.time.Duration;

/** Converts between durations and fractional seconds. */
public final class Seconds {
  private static final double NANOS = 1e9;

  private Seconds() {}

  /**
   * {@return the seconds of a duration, with their fraction}
   *
   * @param time the duration
   */
  public static double of(Duration time) {
    return time.getSeconds() + time.getNano() / NANOS;
  }

  /**
   * {@return a duration, rounded to nanoseconds and capped at the longest that exists}
   *
   * @param seconds the time in seconds
   */
  public static Duration toDuration(double seconds) {
    long whole = (long) seconds;
    return whole == Long.MAX_VALUE
        ? Duration.ofSeconds(whole)
        : Duration.ofSeconds(whole, Math.round((seconds - (double) whole) * NANOS));
  }
}
