package io.ashlar.cache;

import io.ashlar.cache.expiry.Durations;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A time source that is updated at regular intervals. Reading it is a field read, whereas {@link
 * System#nanoTime} costs several times as much as the rest of a hit.
 *
 * <pre>{@code
 * LongSupplier ticker = CoarseTicker.every(Duration.ofMillis(1), scheduler);
 * Cache.builder().expireAfterAccess(Duration.ofMinutes(5)).ticker(ticker)...
 * }</pre>
 *
 * <p>The price is one scheduled task per interval, shared by all caches that use this ticker, and
 * lower precision. An entry may expire up to one interval too early or too late, and later still if
 * the scheduler is delayed. Load times are measured with the same ticker, so they are known in
 * whole intervals only. If the scheduler is shut down, the time stops and nothing expires any more.
 *
 * <p>The task ends once the ticker has been garbage-collected. Thread-safe.
 */
public final class CoarseTicker implements LongSupplier {
  private volatile long nanos;

  private CoarseTicker(long nanos) {
    this.nanos = nanos;
  }

  /**
   * Returns a ticker that is set to {@link System#nanoTime} at every interval.
   *
   * @param interval more than zero; one millisecond is a good choice
   * @param scheduler runs the updates; never shut down by the ticker
   * @return a running ticker
   * @throws IllegalArgumentException if the interval is zero or less
   */
  public static CoarseTicker every(Duration interval, ScheduledExecutorService scheduler) {
    Objects.requireNonNull(scheduler, "scheduler");
    return every(interval, scheduler, System::nanoTime);
  }

  /** Returns a ticker that follows another clock; for tests. */
  @SuppressWarnings("FutureReturnValueIgnored") // the task ends by throwing, which is no failure
  static CoarseTicker every(
      Duration interval, ScheduledExecutorService scheduler, LongSupplier clock) {
    Objects.requireNonNull(interval, "interval");
    long intervalNanos = Durations.saturatedNanos(interval);
    if (intervalNanos <= 0) {
      throw new IllegalArgumentException("interval=" + interval + ", must be > 0");
    }
    CoarseTicker ticker = new CoarseTicker(clock.getAsLong());
    WeakReference<CoarseTicker> shown = new WeakReference<>(ticker);
    scheduler.scheduleAtFixedRate(
        () -> set(shown, clock), intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
    return ticker;
  }

  static void set(WeakReference<CoarseTicker> shown, LongSupplier clock) {
    CoarseTicker ticker = shown.get();
    if (ticker == null) {
      throw new CancellationException("the ticker is no longer used"); // ends the periodic task
    }
    ticker.nanos = clock.getAsLong();
  }

  @Override
  public long getAsLong() {
    return nanos;
  }
}
