package io.ashlar.resilience.adaptive;

/**
 * Additive increase, multiplicative decrease, see {@link ConcurrencyLimit#aimd}.
 *
 * <p>The defaults follow Netflix's concurrency-limits 0.5.4: an initial limit of 20, a maximum of
 * 200, a decrease of 10 %, and a latency threshold of 5 seconds. A fixed threshold would drive the
 * limit of a slow but healthy service to the minimum, so the default threshold is raised to twice
 * the lowest observed latency if that is more.
 */
final class AimdLimit implements ConcurrencyLimit {
  private static final long DEFAULT_TIMEOUT_NANOS = 5_000_000_000L;

  /** Even a healthy service has some timeouts, which a lower limit would not prevent. */
  private static final double TOLERATED_DROPS = 0.02;

  private final int minLimit;
  private final int maxLimit;
  private final double backoff;

  /** The latency that counts as a timeout; 0 if it follows the fastest call. */
  private final long timeoutNanos;

  private long fastestNanos = Long.MAX_VALUE;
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
    fastestNanos = Math.min(fastestNanos, sample.minimumRttNanos());
    if (sample.dropsExceed(TOLERATED_DROPS) || sample.rttNanos() > mostNanos()) {
      next = (int) (limit * backoff);
    } else if (sample.maxInFlight() * 2L >= limit) {
      next = limit + 1;
    }
    limit = Math.min(maxLimit, Math.max(minLimit, next));
    return limit;
  }

  private long mostNanos() {
    return timeoutNanos > 0 ? timeoutNanos : Math.max(DEFAULT_TIMEOUT_NANOS, 2 * fastestNanos);
  }

  @Override
  public String toString() {
    return "AimdLimit[limit=" + limit + "]";
  }
}
