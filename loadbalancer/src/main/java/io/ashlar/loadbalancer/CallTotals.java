package io.ashlar.loadbalancer;

/**
 * Counts of an endpoint's completed calls, either since it was added or within a period.
 *
 * @param succeeded successful calls
 * @param failed failed calls, including timeouts
 * @param latencyNanos the sum of the latencies of successful calls
 */
public record CallTotals(long succeeded, long failed, long latencyNanos) {
  /**
   * {@return the difference to earlier totals}
   *
   * @param before the earlier totals
   */
  public CallTotals since(CallTotals before) {
    return new CallTotals(
        succeeded - before.succeeded, failed - before.failed, latencyNanos - before.latencyNanos);
  }

  /**
   * Returns the number of all completed calls.
   *
   * @return successful and failed calls
   */
  public long calls() {
    return succeeded + failed;
  }
}
