package io.ashlar.resilience.concurrent;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Bounded waits, which obey interrupts and the current {@link Deadline}. */
public final class Waits {
  /** A wait of 146 years, whose end can still be compared with a ticker without overflow. */
  public static final long UNLIMITED = Long.MAX_VALUE / 2;

  /** The wait for permits that will never be free. */
  public static final long NEVER = Long.MAX_VALUE;

  private static final Duration MAX_DEADLINE = Duration.ofDays(366);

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

  /**
   * Returns the time that the current caller can wait: less if its deadline is shorter, but never
   * negative.
   */
  public static long withinDeadline(long maxWaitNanos) {
    if (maxWaitNanos <= 0) {
      return 0;
    }
    Deadline deadline = Deadline.current();
    return deadline == null
        ? maxWaitNanos
        : Math.max(0, Math.min(maxWaitNanos, deadline.leftNanos()));
  }

  /** Returns a deadline that is the given duration from now, but at most 366 days. */
  public static Deadline after(Duration time) {
    if (time.isNegative() || time.isZero()) {
      return passed();
    }
    return Deadline.after(time.compareTo(MAX_DEADLINE) < 0 ? time : MAX_DEADLINE);
  }

  /** Returns a deadline that has passed, for something that is due immediately. */
  public static Deadline passed() {
    return Deadline.at(System.nanoTime() - 1, System::nanoTime);
  }

  /** Returns the earlier of the current deadline and {@code maxWait} from now. */
  public static Deadline within(Duration maxWait) {
    return after(maxWait).orEarlier(Deadline.current());
  }

  /** Rejects a call whose deadline has already passed. */
  public static void requireTimeLeft(String caller) {
    Deadline current = Deadline.current();
    if (current != null && current.hasPassed()) {
      throw new DeadlineExceededException(caller);
    }
  }

  /** Restores the interrupt flag, and returns the exception for an interrupted wait. */
  public static CallAbandonedException interrupted(String action, Exception cause) {
    Thread.currentThread().interrupt();
    return new CallAbandonedException("interrupted while waiting to " + action, cause);
  }

  /** Returns the positive timeout of a request, or rejects the request if no time is left. */
  public static long timeout(long nanos, Object backend) {
    long left = withinDeadline(nanos);
    if (left == 0) {
      throw new DeadlineExceededException(backend.toString());
    }
    return left;
  }

  /**
   * Parks for a time, or until the thread is interrupted. The time is real, because a guard's
   * ticker may be a test's clock, which never moves while that test waits.
   */
  public static void park(long nanos) {
    long end = System.nanoTime() + nanos;
    for (long left = nanos;
        left > 0 && !Thread.currentThread().isInterrupted();
        left = end - System.nanoTime()) {
      Blocking.parkNanos(Waits.class, left);
    }
  }

  /** Sleeps before another attempt, at most until the current deadline. */
  public static void sleep(long nanos) {
    long time = withinDeadline(nanos);
    park(time);
    if (time > 0 && Thread.currentThread().isInterrupted()) {
      throw interrupted("retry", new InterruptedException());
    }
  }

  /** Waits for a latch, at most until the current deadline, and returns whether it has opened. */
  public static boolean await(CountDownLatch latch, Duration maxWait, String action) {
    try {
      long nanos = withinDeadline(nanos(maxWait));
      return Blocking.managed(() -> latch.await(nanos, TimeUnit.NANOSECONDS));
    } catch (InterruptedException e) {
      throw interrupted(action, e);
    }
  }
}
