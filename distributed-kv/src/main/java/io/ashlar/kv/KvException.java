package io.ashlar.kv;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;

/**
 * A call that did not succeed. The message says what is known about its effect and what to do next.
 *
 * <p>Subclasses represent the outcomes that a program may want to handle separately. A plain {@code
 * KvException} means that retrying the same call will not help, for example because two nodes
 * define a bucket differently. An overloaded node rejects calls with an {@link
 * OverloadedException}.
 */
public class KvException extends ResilienceException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message says what happened and what to do
   */
  public KvException(String message) {
    super(message, null, true);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message says what happened and what to do
   * @param cause the failure of a codec or of the disk
   */
  public KvException(String message, Throwable cause) {
    super(message, cause, true);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NONE;
  }

  @Override
  public boolean maybeExecuted() {
    return false;
  }
}
