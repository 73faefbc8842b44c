package io.ashlar.storage.log;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A brief wait that yields the processor instead of parking the thread.
 *
 * <p>On a fast disk, parking and waking a dozen threads takes as long as a force. A thread that
 * yields needs no wake-up. The number of yields is limited, so that a wait on an idle processor
 * wastes only some tens of microseconds.
 *
 * <p>Yielding is harmful if other work keeps the processors busy: each yield then gives away a
 * whole time slice, and a forced write takes more than ten times as long. After one slow wait, all
 * waits therefore return immediately for a while, and their callers park. The pause doubles as long
 * as the machine stays busy. RocksDB's writers adapt in a similar way ({@code
 * enable_write_thread_adaptive_yield}).
 *
 * <p>Thread-safe.
 */
final class YieldingWait {
  static final int MOST_YIELDS = 64;

  /** Longer than the yields among waiting threads take, and shorter than a time slice. */
  static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier ticker;
  private final Runnable yielding;

  /** The end of the last pause. Threads may overwrite each other's values, which is harmless. */
  private volatile long pausedUntil;

  /** The length of the last pause, or 0 before the first one. */
  private volatile long pauseNanos;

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
    long start = ticker.getAsLong();
    if (start - pausedUntil < 0) {
      return;
    }
    for (int i = 0; i < MOST_YIELDS && !condition.getAsBoolean(); i++) {
      yielding.run();
      long now = ticker.getAsLong();
      if (now - start > SLOW_NANOS) {
        pause(start, now);
        return;
      }
    }
  }

  private void pause(long start, long now) {
    long sinceLastPause = start - pausedUntil;
    if (sinceLastPause < 0) {
      return; // Another thread has noticed the same delay.
    }
    long doubled = sinceLastPause < SHORTEST_PAUSE_NANOS ? 2 * pauseNanos : 0;
    long length = Math.max(SHORTEST_PAUSE_NANOS, Math.min(doubled, LONGEST_PAUSE_NANOS));
    pauseNanos = length;
    pausedUntil = now + length;
  }
}
