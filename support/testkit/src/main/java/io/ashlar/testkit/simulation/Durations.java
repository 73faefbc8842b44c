package io.ashlar.testkit.simulation;

import java.time.Duration;

/** Durations as the nanosecond counts the scheduler works with. */
final class Durations {
  /** Ten years: nothing is scheduled further ahead, which keeps all sums far from overflow. */
  static final long MAX_NANOS = 3_650L * 86_400 * 1_000_000_000;

  private Durations() {}

  /** The length in nanoseconds; fails if negative or longer than ten years. */
  static long nanos(String name, Duration duration) {
    if (duration.isNegative() || duration.compareTo(Duration.ofNanos(MAX_NANOS)) > 0) {
      throw new IllegalArgumentException(
          name + "=" + duration + ", must be between zero and ten years");
    }
    return duration.toNanos();
  }

  /** Clamps a delay to the range from zero to ten years. Executors treat a negative one as zero. */
  static long clamp(long nanos) {
    return Math.clamp(nanos, 0, MAX_NANOS);
  }

  /** Returns a time, which is never negative, as seconds: {@code 1.000000001s}. */
  static String format(long nanos) {
    // Each planned fault is formatted, and String.format takes a microsecond.
    String fraction = Long.toString(1_000_000_000 + nanos % 1_000_000_000).substring(1);
    return nanos / 1_000_000_000 + "." + fraction + "s";
  }
}
