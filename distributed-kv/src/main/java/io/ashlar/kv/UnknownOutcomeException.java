package io.ashlar.kv;

import io.ashlar.resilience.Outcome;

/**
 * Too few replicas have acknowledged a write in time. The write may exist on some of them, and if
 * so it spreads to the others.
 *
 * <p>Read the key to find out whether the write took effect, or retry it. Retrying is safe if the
 * new value does not depend on the previous one. In a sibling bucket, a retry may create a
 * duplicate sibling.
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
