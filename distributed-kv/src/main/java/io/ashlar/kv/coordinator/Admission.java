package io.ashlar.kv.coordinator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.resilience.bulkhead.Bulkhead;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number and the memory of the calls in progress. Thread-safe.
 *
 * <p>A blocking call that does not fit waits in a queue. The thread that frees a share admits the
 * oldest calls on their behalf, so they keep their order. No wake-up is lost: a call is rejected
 * only while another one holds a share, and each release looks at the queue afterwards.
 */
public final class Admission {
  private static final Duration RETRY_AFTER = Duration.ofMillis(10);

  private final String name;
  private final Bulkhead calls;
  private final MemoryBudget budget;
  private final AtomicInteger compoundCalls = new AtomicInteger();

  @GuardedBy("this")
  private final SequencedSet<Turn> newCalls = new LinkedHashSet<>();

  /** These come first, or else a bulk call would wait for the whole queue once for each key. */
  @GuardedBy("this")
  private final SequencedSet<Turn> laterSteps = new LinkedHashSet<>();

  /** Whether the queue has calls. Written under the lock. */
  private volatile boolean hasWaiting;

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

  boolean hasWaiting() {
    return hasWaiting;
  }

  /** Returns the rejection of a call that has found others waiting, should its own wait fail. */
  OverloadedException outOfTurn() {
    return overloaded(
        "a queue of calls that wait for its limits (maxCalls="
            + calls.limit()
            + ", memoryBytes="
            + budget.limit()
            + ")");
  }

  /**
   * Queues a blocking call that was rejected.
   *
   * @param tryAcquire tries to acquire the call's share, which has the given number of bytes
   */
  Turn enqueue(long bytes, boolean isLaterStep, BooleanSupplier tryAcquire) {
    Turn turn = new Turn(bytes, tryAcquire);
    synchronized (this) {
      (isLaterStep ? laterSteps : newCalls).add(turn);
      hasWaiting = true;
    }
    admitWaiting();
    return turn;
  }

  private void admitWaiting() {
    for (Turn next; hasWaiting && (next = admitOldest()) != null; ) {
      next.admitted.complete(true);
    }
  }

  private synchronized @Nullable Turn admitOldest() {
    SequencedSet<Turn> queue = laterSteps.isEmpty() ? newCalls : laterSteps;
    if (queue.isEmpty()
        || calls.inFlight() >= calls.limit()
        || !queue.getFirst().tryAcquire.getAsBoolean()) {
      return null;
    }
    Turn oldest = queue.removeFirst();
    hasWaiting = !newCalls.isEmpty() || !laterSteps.isEmpty();
    return oldest;
  }

  private synchronized boolean tryRemove(Turn turn) {
    boolean wasWaiting = newCalls.remove(turn) || laterSteps.remove(turn);
    hasWaiting = !newCalls.isEmpty() || !laterSteps.isEmpty();
    return wasWaiting;
  }

  /** The place of a blocking call in the queue. */
  public final class Turn {
    private final long bytes;
    private final BooleanSupplier tryAcquire;
    private final CompletableFuture<Boolean> admitted = new CompletableFuture<>();

    private Turn(long bytes, BooleanSupplier tryAcquire) {
      this.bytes = bytes;
      this.tryAcquire = tryAcquire;
    }

    /** Returns a future that completes when the call has its share of the limits. */
    public Future<?> admitted() {
      return admitted;
    }

    /** Leaves the queue, or frees the share that the call has received meanwhile. */
    public void cancel() {
      if (tryRemove(this)) {
        admitWaiting(); // The next call may be smaller.
      } else {
        release(bytes);
      }
    }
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
    admitWaiting();
  }

  void release(long bytes) {
    budget.release(bytes);
    calls.release();
    admitWaiting();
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
