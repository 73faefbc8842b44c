package io.ashlar.kv;

import io.ashlar.resilience.Outcome;

/**
 * Fewer replicas of the key can be reached than the call requires. Nothing was written, so the call
 * can be retried.
 */
public final class NotEnoughReplicasException extends KvException {
  private static final long serialVersionUID = 1L;

  /** The number of replicas that the call requires. */
  private final int required;

  /** The number of replicas that can be reached, or that have answered. */
  private final int available;

  /**
   * Creates an exception.
   *
   * @param required the quorum of the call
   * @param available how many replicas could be reached
   * @param message says what happened and what to do
   */
  public NotEnoughReplicasException(int required, int available, String message) {
    super(message);
    this.required = required;
    this.available = available;
  }

  /**
   * Returns how many replicas the call requires.
   *
   * @return the quorum of the call
   */
  public int required() {
    return required;
  }

  /**
   * Returns how many replicas could be reached.
   *
   * @return less than {@link #required}
   */
  public int available() {
    return available;
  }

  @Override
  public Outcome outcome() {
    return Outcome.FAILURE;
  }
}
