package io.ashlar.kv;

import io.ashlar.resilience.Outcome;

/**
 * Too few replicas have acknowledged a write in time. The write may exist on some of them, and if
 * so it spreads to the others.
 *
 * <p>A retry is a second write, so retry only if the write may be applied twice: a put or a
 * deletion, but not an increment. The first write can still take effect late, within these limits:
 *
 * <ul>
 *   <li>In a conditional bucket, it never overwrites a write that begins after this exception. That
 *       does not depend on the time of day. It assumes that the processes' monotonic clocks keep
 *       running, at rates within 0.1% of each other.
 *   <li>In a linearizable or last-write-wins bucket, it never overwrites a later write through the
 *       same {@link KvStore} instance. It can overwrite a later write through another one.
 *   <li>In a sibling bucket, it replaces only the versions of its context, so a retry may create a
 *       duplicate sibling.
 * </ul>
 *
 * <p>A write continues if its caller is interrupted, stops waiting for the future, or closes the
 * store. These limits then protect only the writes that begin after the caller's {@code Deadline},
 * so set one if you may abandon a write. The store's timeout is not such a bound: it counts for
 * each attempt of a conditional write, and {@link KvStoreBuilder#startupWait} extends it.
 */
public final class UnknownOutcomeException extends KvException {
  private static final long serialVersionUID = 1L;

  /** The number of replicas that have acknowledged the write. */
  private final int acknowledged;

  /** The number of replicas that the call requires. */
  private final int required;

  /**
   * Creates an exception.
   *
   * @param acknowledged how many replicas have the write
   * @param required the quorum of the call
   * @param message says what happened and what to do
   */
  public UnknownOutcomeException(int acknowledged, int required, String message) {
    super(message);
    this.acknowledged = acknowledged;
    this.required = required;
  }

  /**
   * Creates an exception for a call that lacks a single acknowledgement rather than a quorum.
   *
   * @param message says what happened and what to do
   */
  public UnknownOutcomeException(String message) {
    this(0, 1, message);
  }

  /**
   * Returns how many replicas have acknowledged the write.
   *
   * @return less than {@link #required}; 0 if this is not known
   */
  public int acknowledged() {
    return acknowledged;
  }

  /**
   * Returns how many replicas had to acknowledge the write.
   *
   * @return the quorum of the call
   */
  public int required() {
    return required;
  }

  @Override
  public Outcome outcome() {
    return Outcome.FAILURE;
  }

  @Override
  public boolean maybeExecuted() {
    return true;
  }

  @Override
  public boolean isRetryable() {
    return false;
  }
}
