package io.ashlar.kv;

import io.ashlar.resilience.shedding.LoadShedder;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The calls of this process that a node carries out at a time. Their number is limited, and so is
 * the size of the values that they write. Thread-safe.
 */
final class Admission {
  /** Each value in progress is copied several times, once for each replica at least. */
  private static final long MOST_BYTES = 1 << 25;

  private final LoadShedder calls;
  private final AtomicLong bytes = new AtomicLong();

  Admission(KvNodeBuilder settings) {
    calls = LoadShedder.builder(settings.maxCalls).ticker(settings.ticker).build();
  }

  /**
   * Accepts a call, which must be released once, or returns why it is refused.
   *
   * @param size the bytes that it writes
   */
  @Nullable String refusal(int size) {
    if (!calls.tryAcquire()) {
      return " has " + calls.limit() + " calls, more are not accepted now";
    }
    long sum = size == 0 ? 0 : bytes.addAndGet(size);
    if (sum > MOST_BYTES) {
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

  int inFlight() {
    return calls.inFlight();
  }
}
