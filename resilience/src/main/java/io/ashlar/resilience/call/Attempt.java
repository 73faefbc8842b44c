package io.ashlar.resilience.call;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.ResilienceException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One call under a time limit. It either ends, or is stopped because its caller gives up; the first
 * of the two counts. Thread-safe.
 */
public final class Attempt {
  private static final Object ENDED = new Object();

  private final @Nullable Attempt outer;
  private final Deadline limit;
  private final long limitNanos;

  /** Creates the exception that stops the call at its limit. Null if the limit stops no call. */
  private final @Nullable Function<Attempt, ResilienceException> timeout;

  /** Null while the call runs, and then {@link #ENDED} or the exception that stopped it. */
  private final AtomicReference<@Nullable Object> state = new AtomicReference<>();

  /** The calls inside that wait for a permit. */
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * The guards inside an attempt.
   *
   * @param countedBy those that have counted its expiry
   */
  private record Observers(Set<Consumer<Attempt>> listeners, Set<Object> countedBy) {}

  /** Null until a guard observes this attempt, which few do. */
  private final AtomicReference<@Nullable Observers> observers = new AtomicReference<>();

  /** The thread that was interrupted to stop the call, if the call runs in its caller's thread. */
  private volatile @Nullable Thread interrupted;

  /** Whether the call has sent a request that must not be repeated. */
  private volatile boolean forbidsRetry;

  private Attempt(
      CallContext context,
      Deadline limit,
      long limitNanos,
      @Nullable Function<Attempt, ResilienceException> timeout) {
    this.outer = context.attempt();
    this.limit = limit;
    this.limitNanos = limitNanos;
    this.timeout = timeout;
  }

  /**
   * Begins an attempt that a time limiter stops at its limit.
   *
   * @param timeout creates the exception for an attempt that takes too long
   */
  public static Attempt ofTimeLimiter(
      CallContext context,
      long limitNanos,
      LongSupplier ticker,
      Function<Attempt, ResilienceException> timeout) {
    return new Attempt(
        context, Deadline.at(ticker.getAsLong() + limitNanos, ticker), limitNanos, timeout);
  }

  /** Begins an attempt under a pipeline's deadline, which lets a running call go on. */
  public static Attempt ofPipeline(CallContext context, Deadline deadline, long limitNanos) {
    return new Attempt(context, deadline, limitNanos, null);
  }

  @Nullable Attempt outer() {
    return outer;
  }

  Deadline limit() {
    return limit;
  }

  /**
   * Ends the attempt, and lifts its limit from the work that goes on. Returns false if it was
   * stopped.
   */
  public boolean end() {
    return state.compareAndSet(null, ENDED);
  }

  /**
   * Records that the call is sending a request that is not idempotent, so that the timeout of this
   * attempt, or of an enclosing one, is not retried.
   */
  public void forbidRetry() {
    for (Attempt each = this; each != null; each = each.outer) {
      each.forbidsRetry = true;
    }
  }

  /** Returns false after {@link #forbidRetry}. */
  public boolean allowsRetry() {
    return !forbidsRetry;
  }

  /** Returns whether the call has ended without being stopped. */
  public boolean hasEnded() {
    return state.get() == ENDED;
  }

  /**
   * Stops the attempt and tells the observers inside. Returns false if it had ended or was stopped.
   */
  public boolean stop(ResilienceException reason) {
    if (!state.compareAndSet(null, reason)) {
      return false;
    }
    observers().listeners.forEach(listener -> listener.accept(this));
    return true;
  }

  /** Returns whether the attempt was stopped, or is about to be because its limit has passed. */
  public boolean hasExpired() {
    Object current = state.get();
    return current == null ? limit.hasPassed() : current != ENDED;
  }

  /**
   * Returns why the attempt was stopped, or why it would be if its limit expired now. Only an
   * attempt that {@linkplain #stopsItsCall stops its call} has a reason.
   */
  public ResilienceException reason() {
    if (state.get() instanceof ResilienceException reason) {
      return reason;
    }
    return waiting.get() > 0
        ? new CallAbandonedException(
            "the time limit expired while the call waited for a permit", null)
        : Objects.requireNonNull(timeout).apply(this);
  }

  /** Interrupts the thread that makes the call, after the attempt was stopped. */
  public void interrupt(Thread thread) {
    interrupted = thread;
    thread.interrupt();
  }

  /** Returns whether an enclosing attempt has interrupted the current thread. */
  public boolean isInterruptedFromOutside() {
    return outer != null
        && (Thread.currentThread().equals(outer.interrupted) || outer.isInterruptedFromOutside());
  }

  /** Returns false for the deadline of a pipeline, which lets a running call go on. */
  boolean stopsItsCall() {
    return timeout != null;
  }

  boolean hasHalfOfItsTime() {
    return limit.leftNanos() >= limitNanos / 2;
  }

  /**
   * Adjusts the number of calls that wait for a permit, but ignores a decrement after the expiry.
   * The waiter and the caller wake at the same moment, and the caller must not mistake the wait for
   * a slow call.
   */
  void addWaiting(int change) {
    if (change < 0 && hasExpired()) {
      return;
    }
    waiting.addAndGet(change);
  }

  private Observers observers() {
    if (observers.get() == null) {
      observers.compareAndSet(
          null, new Observers(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet()));
    }
    return Objects.requireNonNull(observers.get());
  }

  void addListener(Consumer<Attempt> listener) {
    observers().listeners.add(listener);
  }

  void removeListener(Consumer<Attempt> listener) {
    observers().listeners.remove(listener);
  }

  /** Returns true once for each guard, however many of its calls the expiry ends. */
  boolean claim(Object guard) {
    return observers().countedBy.add(guard);
  }
}
