package io.ashlar.resilience.adaptive;

/**
 * An algorithm that finds out how many calls a service can process concurrently.
 *
 * <p>Implementations belong to one {@link AdaptiveBulkhead}, which calls them from one thread at a
 * time. They must not block. An exception is logged and leaves the limit as it is.
 */
public interface ConcurrencyLimit {
  /** {@return the current limit, at least 1} */
  int limit();

  /**
   * Updates the limit with the measurements of one sampling window.
   *
   * @param sample what was measured
   * @return the new limit, at least 1
   */
  int update(WindowSample sample);

  /**
   * Returns a builder for additive increase, multiplicative decrease (AIMD). After a window in
   * which clearly more than 2 % of the calls timed out, the limit is multiplied by the backoff
   * factor. Otherwise it grows by one, if at least half of the permits were in use.
   *
   * <p>TCP has shared networks in this way since 1988 (Jacobson, Congestion Avoidance and Control;
   * Chiu and Jain, 1989, explain why it is fair). It suits services that reject calls when they are
   * full. With a service that queues calls instead, the queue grows until calls time out.
   *
   * @return a builder with the defaults of Netflix's concurrency-limits, but without a latency
   *     threshold
   */
  static AimdLimitBuilder aimd() {
    return new AimdLimitBuilder();
  }

  /**
   * Returns an algorithm that measures the capacity of the service and keeps a queue of about five
   * calls in front of it. It is the default of an {@link AdaptiveBulkhead}, and follows a service
   * that has become slower. It needs windows of at least 200 ms and fifty calls.
   *
   * @return a new algorithm; it starts with a limit of 20
   */
  static ConcurrencyLimit shortQueue() {
    return new ShortQueueLimit();
  }
}
