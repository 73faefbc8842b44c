package io.ashlar.loadbalancer;

/**
 * Exponentially weighted moving averages (EWMA) that decay over time. A value and its time are
 * packed into one {@code long}, so that a single compare-and-set changes both.
 *
 * <p>The upper half is the value as a {@code float}. The lower half is the time in ticks of
 * 2<sup>20 </sup> nanoseconds, 1.05 ms, which wrap around after 52 days. 0 means "never measured".
 */
final class PackedEwma {
  private static final int TICK_SHIFT = 20;

  /**
   * Because threads race, a time may be slightly in the future. A time more than 18 minutes in the
   * future has wrapped around and is weeks old.
   */
  private static final int MAX_AHEAD = 1 << 20;

  private PackedEwma() {}

  /** Converts a reading of the ticker to a time in ticks. */
  static int tick(long nanos) {
    return (int) (nanos >> TICK_SHIFT);
  }

  /** Converts a duration to a number of ticks, at least 1. */
  static float ticks(long durationNanos) {
    return Math.max(1f, durationNanos / (float) (1 << TICK_SHIFT));
  }

  static long pack(float value, int tick) {
    return (long) Float.floatToRawIntBits(value) << 32 | (tick & 0xffff_ffffL);
  }

  static float value(long packed) {
    return Float.intBitsToFloat((int) (packed >>> 32));
  }

  /**
   * Returns the number of ticks since the time in the lower half of {@code packed}. A plain tick
   * may be passed instead of a packed value.
   */
  static int age(int nowTick, long packed) {
    int age = nowTick - (int) packed;
    return age < -MAX_AHEAD ? Integer.MAX_VALUE : Math.max(0, age);
  }

  /**
   * Returns the fraction of its weight that an old value retains: e<sup>-age/life</sup>. Each pick
   * computes this twice, so it is approximated by (1 - age / (16 life))<sup>16</sup>, which is off
   * by at most 0.02.
   *
   * @param age in ticks
   * @param life in ticks; after this time, about a third remains
   */
  static float remaining(int age, float life) {
    float x = 1 - age / (16 * life);
    if (x <= 0) {
      return 0;
    }
    float x2 = x * x;
    float x4 = x2 * x2;
    float x8 = x4 * x4;
    return x8 * x8;
  }
}
