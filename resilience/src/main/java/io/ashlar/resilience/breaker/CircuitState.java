package io.ashlar.resilience.breaker;

/** What a {@link CircuitBreaker} does with calls. */
public enum CircuitState {
  /** Calls pass and are judged; too many failures open the circuit. */
  CLOSED,
  /** Calls are rejected for a while. */
  OPEN,
  /**
   * A few calls pass as probes; their outcomes decide between {@link #CLOSED} and {@link #OPEN}.
   */
  HALF_OPEN,
  /** Calls pass and are not counted. Left only by hand. */
  DISABLED,
  /** Calls are rejected. Left only by hand. */
  FORCED_OPEN,
  /** Calls pass and are counted, but the circuit never opens. Left only by hand. */
  METRICS_ONLY
}
