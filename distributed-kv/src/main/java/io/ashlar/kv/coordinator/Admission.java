package io.ashlar.kv.coordinator;

import io.ashlar.resilience.shedding.LoadShedder;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls of this process that a node carries out at a time. Their number is limited, and so is
 * the size of the values that they write. Thread-safe.
 */
public final class Admission {
  /** Each value in progress is copied several times, once for each replica at least. */
  private static final long MAX_BYTES = 1 << 25;

  private final LoadShedder calls;
  private final AtomicLong bytes = new AtomicLong();

  public Admission(int maxCalls, LongSupplier ticker) {
    calls = LoadShedder.builder(maxCalls).ticker(ticker).build();
  }

  /**
   * Accepts a call, which must be released once, or returns why it is rejected.
   *
   * @param size the bytes that it writes
   */
  public @Nullable String rejection(int size) {
    if (!calls.tryAcquire()) {
      return " has " + calls.limit() + " calls, more are not accepted now";
    }
    long sum = size == 0 ? 0 : bytes.addAndGet(size);
    if (sum > MAX_BYTES) {
      release(size);
      return " has calls that write " + (sum - size) + " bytes, more are not accepted now";
    }
    return null;
  }

  void release(int size) {
    if (size > 0) {
      bytes.getAndAdd(-size);
    }
    calls.release();
  }

  public int inFlight() {
    return calls.inFlight();
  }
}
