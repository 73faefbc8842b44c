package io.ashlar.messaging.engine;

import io.ashlar.messaging.MessagingException;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits that end at the current {@link Deadline}. */
public final class Waits {
  private static final Duration MAX_DEADLINE = Duration.ofDays(366);

  private Waits() {}

  /** Returns the end of a time of any length. More than a year counts as a year. */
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

  /** Returns the earlier of the current deadline and the end of a time. */
  public static Deadline within(Duration maxWait) {
    return Waits.after(maxWait).orEarlier(Deadline.current());
  }

  /** Rejects a call whose deadline has already passed. */
  public static void requireTimeLeft(String caller) {
    Deadline current = Deadline.current();
    if (current != null && current.hasPassed()) {
      throw new DeadlineExceededException(caller);
    }
  }

  /**
   * Returns the result of a future.
   *
   * @param action completes the sentence "cannot ..."
   */
  public static <T extends @Nullable Object> T await(
      Future<T> future, Deadline deadline, String action) {
    try {
      return future.get(deadline.leftNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw interrupted(action, e);
    } catch (ExecutionException e) {
      throw new MessagingException("cannot " + action + ": " + e.getCause(), e.getCause());
    } catch (TimeoutException e) {
      Deadline current = Deadline.current();
      if (current != null && current.hasPassed()) {
        throw new CallAbandonedException("the deadline passed while waiting to " + action, e);
      }
      throw new MessagingException("cannot " + action + ": no response in time", e);
    }
  }

  /** Restores the interrupt flag, and returns the exception for an interrupted wait. */
  public static CallAbandonedException interrupted(String action, Exception cause) {
    Thread.currentThread().interrupt();
    return new CallAbandonedException("interrupted while waiting to " + action, cause);
  }
}
