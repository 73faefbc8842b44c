package io.ashlar.kv.clock;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;

/**
 * A clock whose timestamps are close to wall-clock time and still respect causality: the timestamp
 * of an event is greater than those of all events that this node has seen before.
 *
 * <h2>Timestamps</h2>
 *
 * A timestamp is one {@code long}: 48 bits of milliseconds since 1970 and a counter of 16 bits.
 * Compare timestamps with {@link Long#compareUnsigned}. The milliseconds last until the year 10889.
 *
 * <h2>Rules</h2>
 *
 * A new timestamp is the wall-clock time with counter 0, or the last timestamp plus one, whichever
 * is greater. Because both parts share one number, a full counter carries over into the
 * milliseconds and never wraps. A timestamp from another node raises the last timestamp, unless it
 * is ahead of the wall clock by more than the maximum skew. Without this check, one node with a
 * wrong clock would drag all other clocks into the future.
 *
 * <p>If the wall clock jumps backward, the counter keeps timestamps increasing until the wall clock
 * has caught up.
 *
 * <p>S. Kulkarni, M. Demirbas, D. Madappa, B. Avva and M. Leone, <i>Logical Physical Clocks</i>,
 * OPODIS 2014, figure 5.
 *
 * <p>Not thread-safe.
 */
public final class HybridLogicalClock {
  private static final int COUNTER_BITS = 16;
  private static final long MAX_MILLIS = (1L << (Long.SIZE - COUNTER_BITS)) - 1;

  /** The greatest unsigned {@code long}. */
  private static final long MAX_TIMESTAMP = -1L;

  private final InstantSource clock;
  private final long maxSkewMillis;

  /** The greatest timestamp returned or observed. */
  private long last;

  /**
   * Creates a clock.
   *
   * @param clock the wall clock
   * @param maxSkew how far a timestamp of another node may be ahead of the wall clock
   * @throws IllegalArgumentException if the skew is negative
   */
  public HybridLogicalClock(InstantSource clock, Duration maxSkew) {
    this.clock = Objects.requireNonNull(clock, "clock");
    if (maxSkew.isNegative()) {
      throw new IllegalArgumentException("maxSkew=" + maxSkew + ", must be >= 0");
    }
    this.maxSkewMillis = maxSkew.toMillis();
  }

  /**
   * Returns a timestamp for a new event.
   *
   * @return a timestamp greater than all that this clock has returned or observed
   * @throws IllegalStateException if there is no greater timestamp, after the year 10889
   */
  public long next() {
    long now = timestamp(clock.millis(), 0);
    if (Long.compareUnsigned(now, last) > 0) {
      last = now;
    } else if (last == MAX_TIMESTAMP) {
      throw new IllegalStateException("no timestamp is left after " + toString(last));
    } else {
      last++;
    }
    return last;
  }

  /**
   * Advances this clock to a timestamp received from another node, if that timestamp is greater.
   *
   * @param timestamp the timestamp
   * @return false if it is too far ahead of the wall clock. In that case it is ignored, and the
   *     data that carries it should be rejected
   */
  public boolean observe(long timestamp) {
    if (Long.compareUnsigned(timestamp, last) <= 0) {
      return true;
    }
    if (millis(timestamp) - clock.millis() > maxSkewMillis) {
      return false;
    }
    last = timestamp;
    return true;
  }

  /**
   * Returns the greatest timestamp that was returned or observed.
   *
   * @return 0 if there was none
   */
  public long latest() {
    return last;
  }

  /**
   * Continues after a timestamp that was returned or observed before a restart, regardless of the
   * current wall-clock time.
   *
   * @param timestamp the greatest timestamp in the store
   */
  public void restore(long timestamp) {
    if (Long.compareUnsigned(timestamp, last) > 0) {
      last = timestamp;
    }
  }

  /**
   * Builds a timestamp from its parts.
   *
   * @param millis milliseconds since 1970; values out of range are clamped
   * @param counter from 0 to 65,535
   * @return the timestamp
   * @throws IllegalArgumentException if the counter is out of range
   */
  public static long timestamp(long millis, int counter) {
    if (counter < 0 || counter >= 1 << COUNTER_BITS) {
      throw new IllegalArgumentException("counter=" + counter + ", must be from 0 to 65535");
    }
    return Math.min(Math.max(millis, 0), MAX_MILLIS) << COUNTER_BITS | counter;
  }

  /**
   * Returns the wall-clock time in a timestamp.
   *
   * @param timestamp the timestamp
   * @return milliseconds since 1970
   */
  public static long millis(long timestamp) {
    return timestamp >>> COUNTER_BITS;
  }

  /**
   * Returns the counter in a timestamp.
   *
   * @param timestamp the timestamp
   * @return from 0 to 65,535
   */
  public static int counter(long timestamp) {
    return (int) (timestamp & ((1 << COUNTER_BITS) - 1));
  }

  /**
   * Returns a timestamp as text.
   *
   * @param timestamp the timestamp
   * @return for example {@code 2026-01-01T00:00:00.123Z+2}
   */
  public static String toString(long timestamp) {
    return Instant.ofEpochMilli(millis(timestamp)) + "+" + counter(timestamp);
  }

  @Override
  public String toString() {
    return "HybridLogicalClock[" + toString(last) + "]";
  }
}
