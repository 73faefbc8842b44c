package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.CallRejectedException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Thrown when a bulkhead rejects a call because no permit is available. */
public final class BulkheadFullException extends CallRejectedException {
  private static final long serialVersionUID = 1L;

  /** The number of permits. */
  private final int limit;

  /** How long a call may wait for a permit, or null if the bulkhead has no queue. */
  private final @Nullable Duration maxWait;

  /**
   * Creates an exception for a bulkhead without a queue.
   *
   * @param name the bulkhead
   * @param limit the number of permits
   */
  public BulkheadFullException(String name, int limit) {
    this(name, limit, null);
  }

  /**
   * Creates a rejection.
   *
   * @param name the bulkhead
   * @param limit the number of permits
   * @param maxWait the longest wait for a permit, an option of the bulkhead; null if it has none
   */
  public BulkheadFullException(String name, int limit, @Nullable Duration maxWait) {
    this(name, limit, maxWait, 0);
  }

  BulkheadFullException(String name, int limit, @Nullable Duration maxWait, long retryAfterNanos) {
    super(name, retryAfterNanos);
    this.limit = limit;
    this.maxWait = maxWait;
  }

  /** {@return the number of permits, at least 0} */
  public int limit() {
    return limit;
  }

  @Override
  public String getMessage() {
    String text = "bulkhead " + name() + " is full, limit=" + limit;
    return maxWait == null ? text : text + ", maxWait=" + maxWait;
  }
}
