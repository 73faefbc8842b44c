package io.ashlar.loadbalancer;

/** The state of an endpoint that results from all {@linkplain HealthReason reasons}. */
public enum HealthState {
  /** The endpoint gets calls. */
  HEALTHY,

  /**
   * The endpoint gets no calls until it recovers, except in panic mode. If it is only {@linkplain
   * HealthReason#EJECTED ejected}, it also gets the calls that no healthy endpoint can take.
   */
  UNHEALTHY,

  /** The endpoint completes its running calls and gets no new ones, whatever its health is. */
  DRAINING
}
