package io.ashlar.resilience.shedding;

/**
 * How important a request is, from the least to the most important class (Site Reliability
 * Engineering, 2016, chapter 21, has four such classes).
 */
public enum Criticality {
  /** Can be retried later or left out: prefetching, batch jobs, statistics. */
  SHEDDABLE,

  /** The usual class: a user would notice. */
  NORMAL,

  /**
   * Must not be lost as long as all critical requests fit into the capacity: payments, health
   * checks. Rejected only if the caller's own time has expired or the queue is full of critical
   * requests.
   */
  CRITICAL
}
