package io.ashlar.kv;

import io.ashlar.resilience.Outcome;

/**
 * The node's time of day differs too much from that of the other nodes, so the node writes nothing
 * that is ordered by time. The call had no effect. Correct the clock: the node notices it by
 * itself.
 */
public final class ClockSkewException extends KvException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message says what happened and what to do
   */
  public ClockSkewException(String message) {
    super(message);
  }

  @Override
  public Outcome outcome() {
    return Outcome.FAILURE;
  }
}
