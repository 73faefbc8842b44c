package io.ashlar.resilience.shedding;

/** Why a request was rejected. */
public enum ShedReason {
  /** The queue was full, or the request had to make room for a more important one. */
  QUEUE_FULL,

  /** The request waited longer than CoDel allows. */
  QUEUED_TOO_LONG,

  /** The request waited until its deadline, or for the {@code maxWait} of the shedder. */
  DEADLINE_PASSED
}
