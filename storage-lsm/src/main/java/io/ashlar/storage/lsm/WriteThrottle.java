package io.ashlar.storage.lsm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Throttles writers early and gently, so that they need not be stopped later.
 *
 * <p><b>The rule.</b> Let <i>c</i> be the background work that each written byte has recently cost,
 * in nanoseconds. Let <i>p</i> be the pressure: the amount of work that is waiting, relative to its
 * limit, from 0 to 1. Then each byte delays its writer by <i>c p / (1 - p)</i>. Without pressure
 * there is no delay. At a pressure of one half, bytes arrive exactly as fast as background work can
 * process them. If writers could go faster than that, the pressure settles at one half. Towards 1
 * the delay grows without bound, so the limit is approached but never reached. RocksDB instead
 * switches between full speed, a fixed lower rate and a complete stop.
 *
 * <p><b>The delays.</b> All writers share one timeline. Each writer reserves an interval in
 * proportion to the size of its write, and waits until the interval has passed. Short waits are
 * accumulated, because a thread that sleeps for less than a tenth of a millisecond oversleeps. When
 * the pressure falls, the reserved intervals shrink as well, so that a large batch does not delay
 * others long after the reason for the delay has gone.
 */
final class WriteThrottle {
  /** Shorter waits are added to those of later writes. */
  private static final long MIN_SLEEP_NANOS = 100_000;

  /**
   * How far in the past an interval may begin. This compensates writers that overslept, which is
   * common.
   */
  private static final long CREDIT_NANOS = 1_000_000;

  /** The assumed cost of a byte before the first flush, which corresponds to 200 MB/s. */
  private static final double INITIAL_COST_NANOS = 5;

  /** The weight of the newest measurement in the cost of a byte. */
  private static final double NEWEST_WEIGHT = 0.3;

  /**
   * The maximum ratio of a measurement to the current cost. Work that was done while there were no
   * writes should not be charged to the next write.
   */
  private static final double MAX_COST_GROWTH = 4;

  /** Caps the delay, which would be infinite at a pressure of 1. */
  private static final double MAX_PRESSURE = 0.98;

  /** The interval at which a waiting thread checks whether it still has to wait. */
  private static final long MAX_SLEEP_NANOS = 10_000_000;

  private final LongSupplier nanoTime;

  /** Blocks the calling thread for approximately the given number of nanoseconds. */
  private final LongConsumer sleeper;

  /** The end of the last reserved interval. */
  private final AtomicLong reservedUntil;

  private final LongAdder delayedNanos = new LongAdder();
  private final LongAdder delayedWrites = new LongAdder();

  /** The number of running flushes and compactions. */
  @GuardedBy("this")
  private int jobs;

  /** The duration of their work since the last flush ended, in nanoseconds. */
  @GuardedBy("this")
  private long workNanos;

  /** The time up to which their work has been counted. */
  @GuardedBy("this")
  private long countedUntil;

  /**
   * The cost of a byte in nanoseconds. Written by the flush in progress, of which there is only
   * one.
   */
  private volatile double costNanos = INITIAL_COST_NANOS;

  /**
   * The current delay per byte in nanoseconds, usually 0. Written by the threads that change the
   * tree.
   */
  private volatile double delayNanos;

  WriteThrottle(LongSupplier nanoTime, LongConsumer sleeper) {
    this.nanoTime = nanoTime;
    this.sleeper = sleeper;
    countedUntil = nanoTime.getAsLong();
    reservedUntil = new AtomicLong(countedUntil);
  }

  /** Records the beginning of a flush or compaction. */
  synchronized void begin() {
    accumulateWork();
    jobs++;
  }

  /** Records the end of a flush or compaction. */
  synchronized void end() {
    accumulateWork();
    jobs--;
  }

  /**
   * Counts work while it is in progress, so that the cost of a long compaction is spread over all
   * writes made meanwhile.
   */
  @GuardedBy("this")
  private void accumulateWork() {
    long now = nanoTime.getAsLong();
    workNanos += jobs * (now - countedUntil);
    countedUntil = now;
  }

  /** Records that a flush has written the given number of bytes to a table. */
  synchronized void flushed(long bytes) {
    accumulateWork();
    if (bytes > 0) {
      double latest =
          Math.min((double) workNanos / bytes, MAX_COST_GROWTH * Math.max(1, costNanos));
      workNanos = 0;
      costNanos = NEWEST_WEIGHT * latest + (1 - NEWEST_WEIGHT) * costNanos;
    }
  }

  /**
   * Sets the pressure.
   *
   * @param pressure 0 for none. At 1 and above, writers are throttled most
   */
  void setPressure(double pressure) {
    double p = Math.clamp(pressure, 0, MAX_PRESSURE);
    double before = delayNanos;
    double next = costNanos * p / (1 - p);
    delayNanos = next;
    if (next < before) {
      long now = nanoTime.getAsLong();
      reservedUntil.updateAndGet(
          last -> last - now > 0 ? now + scaled(last - now, next, before) : last);
    }
  }

  private static long scaled(long nanos, double delay, double delayBefore) {
    return (long) (nanos * delay / delayBefore);
  }

  /**
   * Delays a write according to the current pressure.
   *
   * @param bytes the size of the write
   * @param policy what to do if the write has to wait
   * @throws WriteStallException if it would have to wait longer than its policy allows
   */
  void await(int bytes, StallPolicy policy) {
    double delay = delayNanos;
    if (delay == 0) {
      return;
    }
    long now = nanoTime.getAsLong();
    long wait = reserve(now, (long) (bytes * delay), policy.longestWaitNanos());
    if (wait >= MIN_SLEEP_NANOS) {
      sleep(now + wait, delay);
      delayedNanos.add(nanoTime.getAsLong() - now);
      delayedWrites.increment();
    }
  }

  /** Waits until the given time, or less if the pressure falls meanwhile. */
  private void sleep(long until, double delayBefore) {
    long end = until;
    double delay = delayBefore;
    long now = nanoTime.getAsLong();
    while (end - now > 0 && !Thread.currentThread().isInterrupted()) {
      sleeper.accept(Math.min(end - now, MAX_SLEEP_NANOS));
      now = nanoTime.getAsLong();
      double latest = delayNanos;
      if (latest < delay) {
        end = now + scaled(end - now, latest, delay);
        delay = latest;
      }
    }
  }

  /**
   * Reserves the next {@code length} nanoseconds of the timeline, and returns how long the writer
   * must wait for the end of that interval.
   */
  private long reserve(long now, long length, long maxWaitNanos) {
    while (true) {
      long last = reservedUntil.get();
      long begin = Math.max(last - now, -CREDIT_NANOS) + now;
      long wait = begin + length - now;
      if (wait >= MIN_SLEEP_NANOS && wait > maxWaitNanos) {
        throw new WriteStallException(
            "flushes and compactions cannot keep up", Duration.ofNanos(wait));
      }
      if (reservedUntil.compareAndSet(last, begin + length)) {
        return wait;
      }
    }
  }

  /** Returns whether writers are currently throttled. */
  boolean isDelaying() {
    return delayNanos > 0;
  }

  /** Returns the total delay of all writes. */
  long delayedNanos() {
    return delayedNanos.sum();
  }

  /** Returns the number of delayed writes. */
  long delayedWrites() {
    return delayedWrites.sum();
  }
}
