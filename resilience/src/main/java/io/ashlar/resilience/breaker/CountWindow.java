package io.ashlar.resilience.breaker;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The outcomes of exactly the last n calls.
 *
 * <p>The window is a ring of bytes with a cursor. A call increments the cursor to claim a slot,
 * atomically swaps its outcome into that slot, and adjusts the failed and slow totals by the
 * difference. The totals therefore match the slots however threads interleave. In the common case,
 * the window is full of successes. Another one would not change it, so nothing is written, and the
 * threads that call a healthy service do not contend.
 *
 * <p>If n other calls overtake a thread between the increment and the swap, its old outcome
 * overwrites a newer one and stays for one cycle of the ring.
 */
final class CountWindow extends CallWindow {
  private static final VarHandle OUTCOMES = MethodHandles.arrayElementVarHandle(byte[].class);
  private static final VarHandle CURSOR;
  private static final VarHandle FAILED_CALLS;
  private static final VarHandle SLOW_CALLS;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      CURSOR = lookup.findVarHandle(CountWindow.class, "cursor", long.class);
      FAILED_CALLS = lookup.findVarHandle(CountWindow.class, "failedCalls", int.class);
      SLOW_CALLS = lookup.findVarHandle(CountWindow.class, "slowCalls", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final byte[] outcomes;
  private final int minimumCalls;

  /** The number of slots that have been claimed so far. */
  private volatile long cursor;

  /** The number of slots that hold a failed call. */
  private volatile int failedCalls;

  private volatile int slowCalls;

  CountWindow(int size, int minimumCalls) {
    this.outcomes = new byte[size];
    this.minimumCalls = minimumCalls;
  }

  @Override
  boolean add(int outcome, long nowNanos) {
    if (outcome == GOOD && cursor >= outcomes.length && (failedCalls | slowCalls) == 0) {
      return false;
    }
    long number = (long) CURSOR.getAndAdd(this, 1L);
    int slot = (int) (number % outcomes.length);
    if (outcome != GOOD || (byte) OUTCOMES.getVolatile(outcomes, slot) != GOOD) {
      exchange(slot, outcome);
    }
    return outcome != GOOD || (number + 1 == minimumCalls && (failedCalls | slowCalls) != 0);
  }

  private void exchange(int slot, int outcome) {
    int old = (byte) OUTCOMES.getAndSet(outcomes, slot, (byte) outcome);
    int failed = (outcome & FAILED) - (old & FAILED);
    int slow = ((outcome & SLOW) - (old & SLOW)) / SLOW;
    if (failed != 0) {
      FAILED_CALLS.getAndAdd(this, failed);
    }
    if (slow != 0) {
      SLOW_CALLS.getAndAdd(this, slow);
    }
  }

  @Override
  Counts counts(long nowNanos) {
    int failed = failedCalls;
    int slow = slowCalls;
    // Read the cursor last: a call advances it before being counted as failed or slow.
    long total = Math.min(cursor, outcomes.length);
    return new Counts(total, failed, slow);
  }
}
