package io.ashlar.loadbalancer;

/**
 * Counts of an endpoint's completed calls since it was added.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param succeeded successful calls
 * @param failed failed calls, including timeouts
 * @param latencyNanos the sum of the latencies of successful calls
 * @param errorReplies calls that ended with an {@linkplain
 *     Lease#closeWithErrorReply(io.ashlar.resilience.Outcome) error reply} and are not counted as
 *     failed
 */
public record CallTotals(long succeeded, long failed, long latencyNanos, long errorReplies) {
  /**
   * Returns the number of all completed calls.
   *
   * @return successful calls, failed calls and error replies
   */
  public long calls() {
    return succeeded + failed + errorReplies;
  }
}
