package io.ashlar.storage.lsm;

import io.ashlar.storage.log.StorageException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;

/**
 * Thrown when a write would have to wait longer than its {@link StallPolicy} allows. Nothing was
 * changed, and the same write can be retried.
 */
public final class WriteStallException extends StorageException {
  private static final long serialVersionUID = 1L;

  /** The suggested delay before a retry. */
  private final Duration retryAfter;

  WriteStallException(String reason, Duration retryAfter) {
    // The cause tells retries and circuit breakers that this is a rejection.
    super(
        "write rejected: " + reason + "; try again after " + retryAfter,
        new RejectedExecutionException(reason));
    this.retryAfter = retryAfter;
  }

  /**
   * Returns an estimate of when a retry is worthwhile.
   *
   * @return the delay, more than zero
   */
  public Duration retryAfter() {
    return retryAfter;
  }
}
