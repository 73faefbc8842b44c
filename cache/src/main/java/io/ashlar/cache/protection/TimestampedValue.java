package io.ashlar.cache.protection;

import io.ashlar.cache.expiry.DurationOptions;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A value as stored in a {@link GuardedCache}, with its three expiration times. It also holds the
 * right to refresh the value, which only one thread at a time can have.
 *
 * <pre>
 *   written ........ freshUntil ........ staleUntil ........ errorUntil
 *      fresh: serve     stale: serve,       serve only if
 *                       refresh it      a load fails
 * </pre>
 *
 * <p>Compared by identity: a value that is loaded twice is stored as two objects, and only a thread
 * that has seen this one may replace it.
 *
 * @param <V> type of the values
 */
final class TimestampedValue<V> {
  final V value;
  final long lifetimeNanos;
  final long servableNanos;
  final long loadNanos;
  private final long freshUntil;
  private final long staleUntil;
  private final long errorUntil;

  /** The time from which a thread may acquire the right to refresh this value. */
  private final AtomicLong claimableAt;

  /**
   * The earliest time of the next load after a failed one. Initially the time of writing, so the
   * first load may start immediately.
   */
  private volatile long retryAt;

  TimestampedValue(V value, long now, long loadNanos, Periods periods) {
    this.value = value;
    this.lifetimeNanos = periods.freshNanos();
    this.servableNanos = periods.allNanos();
    this.loadNanos = loadNanos;
    freshUntil = now + periods.freshNanos();
    staleUntil = freshUntil + periods.staleNanos();
    errorUntil = freshUntil + periods.errorNanos();
    retryAt = now;
    claimableAt = new AtomicLong(now);
  }

  /**
   * How long a value is fresh, and how long after that it may be served while it is refreshed or if
   * the refresh fails. The sum of any two fits in a long.
   */
  record Periods(long freshNanos, long staleNanos, long errorNanos) {
    long allNanos() {
      return freshNanos + Math.max(staleNanos, errorNanos);
    }
  }

  long remainingNanos(long now) {
    return freshUntil - now;
  }

  boolean isStaleButGood(long now) {
    return now - staleUntil < 0;
  }

  boolean isBetterThanAFailure(long now) {
    return now - errorUntil < 0;
  }

  /** Returns whether a load failed so recently that it is not retried yet. */
  boolean isBackingOff(long now) {
    return now - retryAt < 0;
  }

  /**
   * Acquires the right to refresh this value, unless another thread has it or a load failed
   * recently.
   *
   * @param nanos how long the right lasts if the refresh does not {@linkplain #begin begin},
   *     because the executor has dropped its task
   */
  boolean claim(long now, long nanos) {
    long from = claimableAt.get();
    return now - from >= 0 && !isBackingOff(now) && claimableAt.compareAndSet(from, now + nanos);
  }

  /** Keeps the right to refresh this value until it is released. */
  void begin(long now) {
    claimableAt.set(now + DurationOptions.MAX_NANOS);
  }

  void release(long now) {
    claimableAt.set(now);
  }

  void restUntil(long time) {
    retryAt = time;
  }
}
