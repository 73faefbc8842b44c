package io.ashlar.sharding.jdbc;

import io.ashlar.resilience.Deadline;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Provides waits that report an interrupt as an {@link SQLException}, and validates durations. */
public final class SqlWaits {
  private static final Duration MAX_DURATION = Duration.ofDays(36_500);

  private SqlWaits() {}

  /** Sleeps. An interrupt ends the operation, and its flag stays set. */
  public static void sleep(Duration time) throws SQLException {
    try {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /** Restores the interrupt flag, and returns the exception to throw. */
  public static SQLException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new SQLException("Interrupted while waiting", SqlStates.QUERY_CANCELED, cause);
  }

  /** Waits up to five seconds for a thread to end. */
  public static void join(Thread thread) {
    try {
      thread.join(5_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Checks that a duration is from 1 millisecond to 100 years, and returns it. */
  public static Duration positive(String option, Duration value) {
    if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(option + "=" + value + ", must be 1 ms to 100 years");
    }
    return value;
  }

  /** Returns the time until a deadline as a query timeout, which is at least a second. */
  public static int secondsLeft(Deadline deadline) {
    return (int) ((millisLeft(deadline) + 999) / 1_000);
  }

  /** Returns the time until a deadline as a value for one of PostgreSQL's timeouts. */
  public static long millisLeft(Deadline deadline) {
    return Math.max(
        1, Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(deadline.leftNanos())));
  }
}
