package io.ashlar.resilience.breaker;

/**
 * The fractions of failed and of slow calls that open a circuit. Shares are stored as millionths
 * and compared by multiplication, so nothing is rounded at the threshold itself.
 *
 * @param failedMillionths the fraction of failed calls, from 1 to 1,000,000
 * @param slowMillionths the fraction of slow calls, from 1 to 1,000,000, or {@link #OFF}
 */
record Thresholds(long failedMillionths, long slowMillionths) {
  static final long OFF = Long.MAX_VALUE;

  private static final long MILLION = 1_000_000;

  /** Converts a fraction above 0 and at most 1 to millionths. */
  static long millionths(String option, double share) {
    if (!(share > 0 && share <= 1)) {
      throw new IllegalArgumentException(
          option + "=" + share + ", must be a share above 0 and <= 1: 0.5 for half of the calls");
    }
    return Math.max(Math.round(share * MILLION), 1);
  }

  boolean areReached(long total, long failed, long slow) {
    return failed * MILLION >= failedMillionths * total
        || (slowMillionths != OFF && slow * MILLION >= slowMillionths * total);
  }
}
