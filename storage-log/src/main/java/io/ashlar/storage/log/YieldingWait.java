package io.ashlar.storage.log;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A brief wait that yields the processor instead of parking the thread.
 *
 * <p>On a fast disk, parking and waking a dozen threads takes as long as a force. A thread that
 * yields needs no wake-up. The number of yields is limited, so that a wait on an idle processor
 * wastes only some microseconds.
 *
 * <p>Yielding is harmful if other work keeps the processors busy: each yield then gives away a
 * whole time slice, and a forced write takes ten times as long. After one slow wait, all waits
 * therefore return immediately for a while, and their callers park. RocksDB's writers adapt in a
 * similar way ({@code enable_write_thread_adaptive_yield}).
 *
 * <p>Thread-safe.
 */
final class YieldingWait {
  static final int MOST_YIELDS = 32;

  /** Longer than the yields among waiting threads take, and shorter than a time slice. */
  static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The length of a pause relative to the slow wait, so that slow waits cost at most a tenth. */
  static final int PAUSE_FACTOR = 10;

  /** Limits the pause after a wait during which the whole process was stopped. */
  static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier ticker;
  private final Runnable yielding;

  /** The end of the last pause. Threads may overwrite each other's values, which are similar. */
  private volatile long pausedUntil;

  /**
   * Creates a wait that is not paused.
   *
   * @param ticker monotonic nanoseconds
   * @param yielding offers the processor to other threads
   */
  YieldingWait(LongSupplier ticker, Runnable yielding) {
    this.ticker = ticker;
    this.yielding = yielding;
    pausedUntil = ticker.getAsLong();
  }

  /** Yields until a condition holds. May return earlier, so the caller must not rely on it. */
  void until(BooleanSupplier condition) {
    if (condition.getAsBoolean()) {
      return;
    }
    long start = ticker.getAsLong();
    if (start - pausedUntil < 0) {
      return;
    }
    int yields = 0;
    do {
      yielding.run();
      long elapsed = ticker.getAsLong() - start;
      if (elapsed > SLOW_NANOS) {
        pausedUntil = start + elapsed + Math.min(PAUSE_FACTOR * elapsed, LONGEST_PAUSE_NANOS);
        return;
      }
    } while (++yields < MOST_YIELDS && !condition.getAsBoolean());
  }
}
