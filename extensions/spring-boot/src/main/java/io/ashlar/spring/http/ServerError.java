package io.ashlar.spring.http;

import io.ashlar.resilience.ResilienceException;
import io.ashlar.spring.guard.RetryHint;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Carries a 5xx through guards and the balancer, which count it as a failure. */
final class ServerError extends ResilienceException implements RetryHint {
  private static final long serialVersionUID = 1L;

  /** If the server asks for a longer wait, the caller gets the response instead of a retry. */
  private static final Duration MAX_RETRY_AFTER = Duration.ofSeconds(5);

  private final int status;
  private final @Nullable Duration retryAfter;

  ServerError(int status, @Nullable String retryAfter) {
    super("status " + status, null, false);
    this.status = status;
    if (retryAfter == null) {
      this.retryAfter = null;
    } else {
      // Retry-After can also be a date, which servers use for long outages. We do not parse it, and
      // assume a wait that is too long for a retry.
      this.retryAfter =
          retryAfter.matches("\\d{1,9}")
              ? Duration.ofSeconds(Long.parseLong(retryAfter))
              : Duration.ofDays(1);
    }
  }

  /**
   * Returns true for 502, 503 and 504, unless the requested wait is too long. Other status codes,
   * such as 500, would probably recur on a retry.
   */
  @Override
  public boolean isRetryable() {
    return status >= 502
        && status <= 504
        && (retryAfter == null || retryAfter.compareTo(MAX_RETRY_AFTER) <= 0);
  }

  @Override
  public @Nullable Duration retryAfter() {
    return retryAfter;
  }
}
