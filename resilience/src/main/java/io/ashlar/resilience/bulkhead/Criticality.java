package io.ashlar.resilience.bulkhead;

/**
 * How important a request is, from the least to the most important class (Site Reliability
 * Engineering, 2016, chapter 21, has four such classes).
 */
public enum Criticality {
  /** Can be retried later or left out: prefetching, batch jobs, statistics. */
  SHEDDABLE,

  /** The default class, for requests whose failure a user would notice. */
  NORMAL,

  /**
   * Requests such as payments and health checks, which must be served as long as the service has
   * enough capacity for all of them. They are rejected only if the caller's own time has expired or
   * the queue is full of critical requests.
   */
  CRITICAL
}
