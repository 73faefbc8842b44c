package io.ashlar.resilience.adaptive;

/**
 * Additive increase, multiplicative decrease, see {@link ConcurrencyLimit#aimd}.
 *
 * <p>The defaults follow Netflix's concurrency-limits 0.5.4: an initial limit of 20, a maximum of
 * 200, and a decrease of 10 %. Unlike there, latency counts only if the user sets a threshold,
 * because any default would drive the limit of some slow but healthy service to the minimum.
 */
final class AimdLimit implements ConcurrencyLimit {

  /** Even a healthy service has some timeouts, which a lower limit would not prevent. */
  private static final double TOLERATED_DROPS = 0.02;

  private final int minLimit;
  private final int maxLimit;
  private final double backoff;

  /** The latency that counts as a timeout; 0 if none does. */
  private final long timeoutNanos;

  private int limit;

  AimdLimit(int minLimit, int initialLimit, int maxLimit, double backoff, long timeoutNanos) {
    this.minLimit = minLimit;
    this.limit = initialLimit;
    this.maxLimit = maxLimit;
    this.backoff = backoff;
    this.timeoutNanos = timeoutNanos;
  }

  @Override
  public int limit() {
    return limit;
  }

  @Override
  public int update(WindowSample sample) {
    int next = limit;
    boolean isTooSlow = timeoutNanos > 0 && sample.rttNanos() > timeoutNanos;
    if (sample.dropsExceed(TOLERATED_DROPS) || isTooSlow) {
      next = (int) (limit * backoff);
    } else if (sample.maxInFlight() * 2L >= limit) {
      next = limit + 1;
    }
    limit = Math.min(maxLimit, Math.max(minLimit, next));
    return limit;
  }

  @Override
  public String toString() {
    return "AimdLimit[limit=" + limit + "]";
  }
}
