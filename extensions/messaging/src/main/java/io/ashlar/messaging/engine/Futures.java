package io.ashlar.messaging.engine;

import io.ashlar.messaging.MessagingException;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reports the failures of futures as the exceptions of this module. */
public final class Futures {

  private Futures() {}

  /**
   * Returns the result of a future.
   *
   * @param action completes the sentence "cannot ..."
   */
  public static <T extends @Nullable Object> T await(
      Future<T> future, Deadline deadline, String action) {
    try {
      return Blocking.get(future, deadline.leftNanos());
    } catch (InterruptedException e) {
      throw Waits.interrupted(action, e);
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
}
