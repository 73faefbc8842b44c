package io.ashlar.kv;

import io.ashlar.resilience.Outcome;

/**
 * Thrown when a last-write-wins write is rejected because the local wall clock differs too much
 * from the other nodes' clocks. The call had no effect. Writes resume automatically once the clock
 * is corrected.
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
