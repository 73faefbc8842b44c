package io.ashlar.resilience.limiter;

import io.ashlar.resilience.CallRejectedException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Thrown when a rate limiter rejects a call. */
public final class RateLimitedException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /** The requested number of permits. */
  private final long permits;

  /** The option of the limiter, or null if it has none. */
  private final @Nullable Duration maxWait;

  /**
   * Creates an exception for a limiter at which callers cannot wait.
   *
   * @param name the limiter
   * @param permits the requested number of permits
   * @param retryAfterNanos nanoseconds until they are free if no other caller takes them; {@link
   *     Long#MAX_VALUE} for never
   */
  public RateLimitedException(String name, long permits, long retryAfterNanos) {
    this(name, permits, retryAfterNanos, null);
  }

  RateLimitedException(
      String name, long permits, long retryAfterNanos, @Nullable Duration maxWait) {
    super(name, retryAfterNanos);
    this.permits = permits;
    this.maxWait = maxWait;
  }

  /** {@return the requested number of permits, at least 1} */
  public long permits() {
    return permits;
  }

  @Override
  public String getMessage() {
    String text =
        "rate limiter "
            + name()
            + " rejected the call, permits="
            + permits
            + ", "
            + retryAfterText();
    return maxWait == null ? text : text + ", maxWait=" + maxWait;
  }
}
