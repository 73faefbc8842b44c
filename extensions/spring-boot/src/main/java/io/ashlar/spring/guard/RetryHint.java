package io.ashlar.spring.guard;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An exception that knows how long the service wants its caller to wait before a retry. */
public interface RetryHint {
  /** {@return the minimum wait, or null if the service has named none} */
  @Nullable Duration retryAfter();
}
