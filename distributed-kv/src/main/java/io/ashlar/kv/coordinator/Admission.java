package io.ashlar.kv.coordinator;

import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.resilience.bulkhead.Bulkhead;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Limits the number and the memory of the calls in progress. Thread-safe. */
public final class Admission {
  private static final Duration RETRY_AFTER = Duration.ofMillis(10);

  private final String name;
  private final Bulkhead calls;
  private final MemoryBudget budget;
  private final AtomicInteger compoundCalls = new AtomicInteger();

  public Admission(String name, int maxCalls, MemoryBudget budget, LongSupplier ticker) {
    this.name = name;
    this.calls = Bulkhead.builder(maxCalls).ticker(ticker).build();
    this.budget = budget;
  }

  /** Accepts a call, which must be released once, or returns why it is rejected. */
  @Nullable OverloadedException tryAcquire(long bytes) {
    if (!calls.tryAcquire()) {
      return overloaded(calls.limit() + " calls in progress (maxCalls)");
    }
    OverloadedException rejection = tryGrow(/* held= */ 0, bytes);
    if (rejection != null) {
      calls.release();
    }
    return rejection;
  }

  /**
   * Reserves {@code bytes} more for a call that already holds {@code held} bytes. Returns null on
   * success, and otherwise the rejection.
   */
  @Nullable OverloadedException tryGrow(long held, long bytes) {
    return budget.tryReserve(held, bytes) ? null : outOfMemory();
  }

  /** Like {@link #tryAcquire}, but leaves a part of the memory to other calls. */
  @Nullable OverloadedException tryAcquireWithHeadroom(long bytes) {
    return budget.hasHeadroom() ? tryAcquire(bytes) : outOfMemory();
  }

  private OverloadedException outOfMemory() {
    return overloaded("reached its memory budget (memoryBytes): " + budget);
  }

  private OverloadedException overloaded(String state) {
    return new OverloadedException(
        name, RETRY_AFTER, name + " has " + state + ". The call had no effect: retry later");
  }

  /** Frees memory that {@link #tryGrow} has reserved outside of any call. */
  void shrink(long bytes) {
    budget.release(bytes);
  }

  void release(long bytes) {
    budget.release(bytes);
    calls.release();
  }

  public int inFlight() {
    return calls.inFlight();
  }

  long memoryLimit() {
    return budget.limit();
  }

  void beginCompoundCall() {
    compoundCalls.incrementAndGet();
  }

  void endCompoundCall() {
    compoundCalls.decrementAndGet();
  }

  /** Returns whether no call is in progress, not even between two of its steps. */
  public boolean isIdle() {
    return compoundCalls.get() == 0 && calls.inFlight() == 0;
  }
}
