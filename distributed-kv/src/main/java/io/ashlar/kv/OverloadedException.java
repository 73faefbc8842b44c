package io.ashlar.kv;

import java.time.Duration;

/**
 * The node has reached its limit of concurrent calls, or no replica can write to its disk now. The
 * call had no effect.
 */
public final class OverloadedException extends KvException {
  private static final long serialVersionUID = 1L;

  /** The suggested delay before a retry. */
  private final Duration retryAfter;

  OverloadedException(Duration retryAfter, String message) {
    super(message);
    this.retryAfter = retryAfter;
  }

  /**
   * Returns when a retry is worthwhile.
   *
   * @return the delay, more than zero
   */
  public Duration retryAfter() {
    return retryAfter;
  }
}
