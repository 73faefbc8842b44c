package io.ashlar.kv;

import io.ashlar.resilience.CallRejectedException;
import java.time.Duration;

/**
 * This process has reached its limit of concurrent calls, or it or a replica has reached its memory
 * budget, or a replica's disk is full. A read also fails in this way if this process's event loop
 * is blocked. The call had no effect.
 */
public final class OverloadedException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param name the node that rejects the call
   * @param retryAfter when a retry is worthwhile
   * @param message says what happened and what to do
   */
  public OverloadedException(String name, Duration retryAfter, String message) {
    super(name, message, retryAfter.toNanos());
  }
}
