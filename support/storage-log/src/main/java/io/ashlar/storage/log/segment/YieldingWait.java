package io.ashlar.storage.log.segment;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A brief wait that yields the processor instead of parking the thread.
 *
 * <p>On a fast disk, parking and waking a dozen threads takes as long as an fsync. A thread that
 * yields needs no wake-up. The number of yields is limited, so that a wait on an idle processor
 * wastes only some tens of microseconds.
 *
 * <p>Yielding is harmful if other work keeps the processors busy: each yield then gives away a
 * whole time slice, and a synced write takes more than ten times as long. If slow waits follow each
 * other closely, all waits therefore return immediately for a while, and their callers park. This
 * pause doubles as long as the machine stays busy. RocksDB's writers adapt in a similar way ({@code
 * enable_write_thread_adaptive_yield}).
 *
 * <p>Thread-safe.
 */
final class YieldingWait {
  static final int MAX_YIELDS = 64;

  /**
   * A wait counts as slow after this time, which is longer than yielding among the waiting threads
   * takes, but shorter than a scheduler time slice.
   */
  static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * A slow wait that follows at least this many fast ones does not start a pause. Its cause is
   * probably a garbage collection or the hypervisor, which delay a parked thread just as much.
   */
  static final int ENOUGH_FAST_WAITS = 32;

  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier ticker;
  private final Runnable yielding;

  /** The number of waits since the last slow one. */
  private final AtomicLong fastWaits = new AtomicLong();

  /** The end of the last pause. Threads may overwrite each other's values, which is harmless. */
  private volatile long pausedUntil;

  /** The length of the pause after the last slow wait, which may be 0. */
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
    for (int i = 0; i < MAX_YIELDS && !condition.getAsBoolean(); i++) {
      yielding.run();
      long now = ticker.getAsLong();
      if (now - start > SLOW_NANOS) {
        recordSlowWait(start, now);
        return;
      }
    }
    fastWaits.getAndIncrement();
  }

  private void recordSlowWait(long start, long now) {
    if (start - pausedUntil < 0) {
      return; // Another thread has noticed the same delay.
    }
    long doubled = Math.clamp(2 * pauseNanos, SHORTEST_PAUSE_NANOS, MAX_PAUSE_NANOS);
    long length = fastWaits.getAndSet(0) < ENOUGH_FAST_WAITS ? doubled : 0;
    pauseNanos = length;
    pausedUntil = now + length;
  }
}
