package io.ashlar.coordination.engine;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Waits that obey interrupts and the current deadline. */
public final class Waits {
  private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

  private Waits() {}

  /** Returns a time, or the time until the current deadline if that is shorter. At least 0. */
  public static long limit(long nanos) {
    Deadline deadline = Deadline.current();
    return Math.max(0, deadline == null ? nanos : Math.min(nanos, deadline.leftNanos()));
  }

  /** Returns the time for a request, which is above 0. */
  public static long timeout(long nanos, Object backend) {
    long left = limit(nanos);
    if (left == 0) {
      throw new DeadlineExceededException(backend.toString());
    }
    return left;
  }

  /** Returns a pause that doubles with each failure up to a second, with jitter. */
  static long backoff(int failures) {
    long ceiling =
        Math.min(MAX_BACKOFF_NANOS, TimeUnit.MILLISECONDS.toNanos(10) << Math.min(failures, 10));
    return ThreadLocalRandom.current().nextLong(ceiling / 2, ceiling);
  }

  /** Sleeps, at most until the current deadline. */
  public static void sleep(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(limit(nanos));
    } catch (InterruptedException e) {
      throw abandoned(e);
    }
  }

  static boolean await(CountDownLatch latch, Duration maxWait) {
    try {
      return latch.await(limit(maxWait.toNanos()), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw abandoned(e);
    }
  }

  /** Restores the interrupt flag, and returns the exception for the caller. */
  public static CallAbandonedException abandoned(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CallAbandonedException("interrupted while waiting for coordination", cause);
  }
}
