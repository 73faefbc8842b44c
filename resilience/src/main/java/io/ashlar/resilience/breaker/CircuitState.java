package io.ashlar.resilience.breaker;

/** What a {@link CircuitBreaker} does with calls. */
public enum CircuitState {
  /** Calls pass and their outcomes are recorded; too many failures open the circuit. */
  CLOSED,
  /** Calls are rejected for a while. */
  OPEN,
  /**
   * A few calls pass as probes; their outcomes decide between {@link #CLOSED} and {@link #OPEN}.
   */
  HALF_OPEN,
  /** Calls pass and are not counted. Only a manual transition ends this state. */
  DISABLED,
  /** Calls are rejected. Only a manual transition ends this state. */
  FORCED_OPEN,
  /**
   * Calls pass and are counted, but the circuit never opens. Only a manual transition ends this
   * state.
   */
  METRICS_ONLY
}
