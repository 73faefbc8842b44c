package io.ashlar.loadbalancer;

/**
 * A reason why an endpoint should get no calls. Each reason is raised and cleared independently: a
 * successful probe only clears {@link #PROBE_FAILED}, and never {@link #DRAINED}.
 */
public enum HealthReason {
  /** The endpoint was drained and gets no new calls until the drain is ended. */
  DRAINED(1),

  /** Active probes fail. Endpoints that were not probed yet are treated as healthy. */
  PROBE_FAILED(2),

  /**
   * Too many of its calls have failed, so its circuit is open. It gets only the calls that no
   * healthy endpoint can take, such as a retry that has tried all of them. The ejection ends when
   * the circuit accepts probes, or when the healthy endpoints turn out to fail as often.
   */
  EJECTED(4);

  private final int bit;

  HealthReason(int bit) {
    this.bit = bit;
  }

  int bit() {
    return bit;
  }

  boolean isIn(int mask) {
    return (mask & bit) != 0;
  }
}
