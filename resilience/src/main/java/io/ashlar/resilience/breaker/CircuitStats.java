package io.ashlar.resilience.breaker;

/**
 * A snapshot of a circuit breaker's statistics. Each count is exact; while calls are running, they
 * may belong to different moments.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param state the state
 * @param calls the calls in the current window; 0 in a state without a window
 * @param failed the failed calls in the window
 * @param slow the slow calls in the window, failed or not
 * @param probes the running probes
 * @param rejected the rejected calls since the breaker was built
 * @param ignored the admitted calls that were not counted, because they said nothing about the
 *     service
 * @param stale the outcomes that changed nothing, because the state in which their calls were
 *     admitted, or the lease of their probe, had ended
 * @param expired the probes whose outcome did not arrive in time
 * @param failedCallbacks the predicates and listeners that threw an exception
 * @param opened how often the circuit has opened
 */
public record CircuitStats(
    CircuitState state,
    long calls,
    long failed,
    long slow,
    int probes,
    long rejected,
    long ignored,
    long stale,
    long expired,
    long failedCallbacks,
    long opened) {

  /** {@return the fraction of failed calls in the window, from 0 to 1; 0 without calls} */
  public double failureRate() {
    return calls == 0 ? 0 : (double) failed / calls;
  }

  /** {@return the fraction of slow calls in the window, from 0 to 1; 0 without calls} */
  public double slowCallRate() {
    return calls == 0 ? 0 : (double) slow / calls;
  }
}
