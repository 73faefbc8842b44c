package io.ashlar.storage.lsm.compaction;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the write rate of compactions, to leave disk bandwidth for other work. Bytes are accounted
 * for after they were written: the next write waits until the rate allows for the previous ones.
 * The rate therefore holds on average, and a pause does not accumulate credit for a burst.
 * Thread-safe and lock-free.
 */
public final class WriteLimiter {
  private static final double NANOS_PER_SECOND = 1e9;

  private final LongSupplier nanos;
  private final LongConsumer sleeper;
  private final double nanosPerByte;

  /** The time at which the rate will have allowed for all bytes so far. */
  private final AtomicLong paidAtNanos;

  /**
   * Creates a limiter.
   *
   * @param bytesPerSecond at least 1
   * @param nanos a monotonic clock, such as {@code System::nanoTime}
   * @param sleeper blocks the thread for some nanoseconds, such as {@code LockSupport::parkNanos}.
   *     If it returns early, the remaining time is added to the next wait
   */
  public WriteLimiter(long bytesPerSecond, LongSupplier nanos, LongConsumer sleeper) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "bytesPerSecond=" + bytesPerSecond + ", must be at least 1");
    }
    this.nanos = nanos;
    this.sleeper = sleeper;
    nanosPerByte = NANOS_PER_SECOND / bytesPerSecond;
    paidAtNanos = new AtomicLong(nanos.getAsLong());
  }

  /**
   * Counts bytes that must not be delayed, such as those of a flush. They delay subsequent
   * compaction writes.
   *
   * @param bytes the number of bytes written, at least 0
   * @return the delay for writes that can wait, in nanoseconds
   */
  public long count(long bytes) {
    long costNanos = (long) (bytes * nanosPerByte);
    long now = nanos.getAsLong();
    return paidAtNanos.updateAndGet(paid -> Math.max(0, paid - now) + now + costNanos) - now;
  }

  /**
   * Counts bytes and waits until the rate allows for them.
   *
   * @param bytes the number of bytes written, at least 0
   */
  public void await(long bytes) {
    long wait = count(bytes);
    if (wait > 0) {
      sleeper.accept(wait);
    }
  }
}
