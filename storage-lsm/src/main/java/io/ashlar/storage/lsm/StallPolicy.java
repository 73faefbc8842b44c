package io.ashlar.storage.lsm;

import java.time.Duration;
import java.util.Objects;

/**
 * Determines whether a write waits or fails with a {@link WriteStallException} when flushes and
 * compactions cannot keep up. A write that fails has changed nothing.
 */
public final class StallPolicy {
  private static final StallPolicy BLOCK = new StallPolicy(Long.MAX_VALUE);
  private static final StallPolicy FAIL_FAST = new StallPolicy(0);

  private final long longestWaitNanos;

  private StallPolicy(long longestWaitNanos) {
    this.longestWaitNanos = longestWaitNanos;
  }

  /** {@return the policy that waits as long as necessary} The default. */
  public static StallPolicy block() {
    return BLOCK;
  }

  /** {@return the policy that fails immediately} */
  public static StallPolicy failFast() {
    return FAIL_FAST;
  }

  /**
   * {@return a policy that waits up to a limit, and fails immediately if the wait is known to be
   * longer}
   *
   * @param maxWait the maximum delay of a write, at least zero
   * @throws IllegalArgumentException if the duration is negative
   */
  public static StallPolicy maxWait(Duration maxWait) {
    Objects.requireNonNull(maxWait, "maxWait");
    if (maxWait.isNegative()) {
      throw new IllegalArgumentException("maxWait=" + maxWait + ", must be >= 0");
    }
    return new StallPolicy(saturatedNanos(maxWait));
  }

  /** Returns the limit in nanoseconds, or {@link Long#MAX_VALUE} for no limit. */
  long longestWaitNanos() {
    return longestWaitNanos;
  }

  private static long saturatedNanos(Duration duration) {
    try {
      return duration.toNanos();
    } catch (ArithmeticException tooLong) {
      return Long.MAX_VALUE;
    }
  }

  @Override
  public String toString() {
    if (longestWaitNanos == Long.MAX_VALUE) {
      return "block";
    }
    return longestWaitNanos == 0 ? "failFast" : "maxWait " + Duration.ofNanos(longestWaitNanos);
  }
}
