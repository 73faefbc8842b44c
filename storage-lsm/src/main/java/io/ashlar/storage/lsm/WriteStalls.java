package io.ashlar.storage.lsm;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the time for which writes stand still until a flush has ended. Thread-safe. */
final class WriteStalls {
  private static final Logger LOG = LoggerFactory.getLogger(LsmStore.class);

  /** A stall is counted in slices, so that the meters already move while it lasts. */
  private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Object storeName;
  private final LongSupplier nanoTime;
  private final LongAdder stalledWrites = new LongAdder();
  private final LongAdder stalledNanos = new LongAdder();
  private final AtomicLong nextWarningNanos;

  WriteStalls(Object storeName, LongSupplier nanoTime) {
    this.storeName = storeName;
    this.nanoTime = nanoTime;
    nextWarningNanos = new AtomicLong(nanoTime.getAsLong());
  }

  /**
   * Waits for the end of a stall.
   *
   * @param reason the cause of the stall, for messages
   * @param timedWait waits for at most the given nanoseconds, and returns whether the stall is over
   * @throws WriteStallException if the stall lasts longer than {@code maxWaitNanos}
   */
  void await(String reason, long maxWaitNanos, LongPredicate timedWait) {
    if (maxWaitNanos > 0) {
      stalledWrites.increment();
    }
    for (long remainingNanos = maxWaitNanos;
        !awaitSlice(remainingNanos, timedWait);
        remainingNanos -= SLICE_NANOS) {
      if (remainingNanos <= SLICE_NANOS) {
        throw new WriteStallException(reason, CommitPipeline.RETRY_AFTER);
      }
      warn(reason, maxWaitNanos - remainingNanos + SLICE_NANOS);
    }
  }

  private boolean awaitSlice(long leftNanos, LongPredicate timedWait) {
    long begin = nanoTime.getAsLong();
    try {
      return timedWait.test(Math.min(leftNanos, SLICE_NANOS));
    } finally {
      stalledNanos.add(leftNanos > 0 ? nanoTime.getAsLong() - begin : 0);
    }
  }

  private void warn(String reason, long waitedNanos) {
    long now = nanoTime.getAsLong();
    long due = nextWarningNanos.get();
    if (now - due >= 0 && nextWarningNanos.compareAndSet(due, now + WARNING_INTERVAL_NANOS)) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(waitedNanos);
      LOG.warn("{}: a write has been stalled for {} s, because {}", storeName, seconds, reason);
    }
  }

  long stalledWrites() {
    return stalledWrites.sum();
  }

  long stalledNanos() {
    return stalledNanos.sum();
  }
}
