package io.ashlar.resilience;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Taking permits manually, with a limit on the wait. */
public final class Permits {
  private Permits() {}

  /** Runs something that takes permits. Returns false if it was rejected. */
  public static boolean areTaken(Runnable acquire) {
    try {
      acquire.run();
      return true;
    } catch (CallRejectedException rejected) {
      return false;
    }
  }

  /** The same under a deadline, which shortens the wait. */
  public static boolean areTakenWithin(Duration time, LongSupplier ticker, Runnable acquire) {
    return areTaken(() -> under(time, ticker, acquire));
  }

  /** Runs something under a deadline that may have passed already. */
  public static void under(Duration time, LongSupplier ticker, Runnable task) {
    Deadline.at(ticker.getAsLong() + time.toNanos(), ticker)
        .call(() -> {
          task.run();
          return true;
        });
  }
}
