package io.ashlar.resilience.call;

import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How long callers wait for a permit. */
public final class Waits {
  /** So long that a ticker can still be compared with its end: 146 years. */
  public static final long UNLIMITED = Long.MAX_VALUE / 2;

  /** The wait for permits that will never be free. */
  public static final long NEVER = Long.MAX_VALUE;

  private Waits() {}

  /** Checks the option {@code maxWait}. */
  public static Duration checked(Duration maxWait) {
    Objects.requireNonNull(maxWait, "maxWait");
    if (maxWait.isNegative()) {
      throw new IllegalArgumentException("maxWait=" + maxWait + ", must not be negative");
    }
    return maxWait;
  }

  /** Returns nanoseconds, {@link #UNLIMITED} for null and for longer times. */
  public static long nanos(@Nullable Duration maxWait) {
    return maxWait == null || maxWait.compareTo(Duration.ofNanos(UNLIMITED)) > 0
        ? UNLIMITED
        : maxWait.toNanos();
  }

  /** Returns the time that the current caller can wait: less if its deadline is shorter. */
  public static long withinDeadline(long maxWaitNanos) {
    if (maxWaitNanos <= 0) {
      return 0;
    }
    Deadline deadline = Deadline.current();
    return deadline == null ? maxWaitNanos : Math.min(maxWaitNanos, deadline.leftNanos());
  }
}
