package io.ashlar.storage.log.timing;

import io.ashlar.storage.log.Timing;
import java.util.concurrent.atomic.LongAdder;

/** Adds up a {@link Timing}. Thread-safe, but a reading may see only half of a concurrent call. */
public final class TimingCounter {
  private final LongAdder count = new LongAdder();
  private final LongAdder totalNanos = new LongAdder();

  /** Adds one operation. */
  public void add(long nanos) {
    add(/* operations= */ 1, nanos);
  }

  /** Adds a batch of operations, and the sum of their durations. */
  public void add(long operations, long nanos) {
    totalNanos.add(nanos);
    count.add(operations);
  }

  /** Returns the sums so far. */
  public Timing get() {
    return new Timing(count.sum(), totalNanos.sum());
  }
}
