package io.ashlar.resilience.adaptive;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.call.AbandonedWork;
import io.ashlar.resilience.call.Attempt;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardedFuture;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bulkhead that adapts its concurrency limit to the observed latency.
 *
 * <pre>{@code
 * AdaptiveBulkhead bulkhead = AdaptiveBulkhead.ofDefaults("stock");
 * int left = bulkhead.call(() -> stock.query(item));
 * }</pre>
 *
 * <p>Each finished call is a sample: how long it took, and how many calls were running. The
 * bulkhead aggregates the samples of each time window and passes the result to a {@link
 * ConcurrencyLimit}; the package description explains why. A window lasts twice the shortest
 * latency, within the {@linkplain AdaptiveBulkheadBuilder#window configured bounds}, and is
 * extended until it holds enough calls.
 *
 * <p><b>Outcomes.</b> A {@link Outcome#SUCCESS} shows how long a call takes. A {@link
 * Outcome#TIMEOUT}, including that of a time limiter around this bulkhead, is a sign of overload,
 * and can lower the limit. Further calls that a request makes after its time limit has expired do
 * not add to that. Other outcomes say nothing about the limit, because an invalid request, for
 * example, fails quickly regardless of the load.
 *
 * <p><b>How it works.</b> A permit is a long: the start of the call in nanoseconds modulo
 * 2<sup>48</sup>, and the number of running calls. Taking a permit is a compare-and-set and a read
 * of the clock; returning it is a decrement, a read of the clock and an update of striped counters.
 * In windows with ten thousand samples, only one call in eight is timed. Nothing is allocated. The
 * thread that finds that a window has ended closes it; no thread waits.
 *
 * <p>The permit is released first, so an exception from the ticker, the algorithm or a listener can
 * neither leak a permit nor replace the caller's result.
 *
 * <p>Callers never wait. A {@code LoadShedder} has a queue, and {@link
 * AdaptiveBulkheadBuilder#onLimitChange} can pass the limit on to it. Thread-safe. Nested calls
 * take one permit each.
 */
public final class AdaptiveBulkhead implements Guard {
  private static final Logger LOG = LoggerFactory.getLogger(AdaptiveBulkhead.class);
  private static final VarHandle CALLS;
  private static final VarHandle CLOSING;

  // The layout of a permit: 48 bits of time, then 16 bits of running calls, at least 1.
  private static final int TIME_SHIFT = 16;
  private static final long IN_FLIGHT_MASK = LimitBounds.HIGHEST_LIMIT;

  /**
   * The permit of a call that is not timed. If a regular permit happens to have this value, its
   * call is not timed either.
   */
  private static final long UNTIMED = 1;

  /** Adds one running call and one to the number of all calls so far. */
  private static final long ENTRY = (1L << 32) + 1;

  // With more samples in a window than this, only some calls are timed: down to one in eight.
  private static final long PLENTY = 10_000;
  private static final int MIN_TIMED = 8;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      CALLS = lookup.findVarHandle(AdaptiveBulkhead.class, "calls", long.class);
      CLOSING = lookup.findVarHandle(AdaptiveBulkhead.class, "closing", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final String name;
  private final ConcurrencyLimit algorithm;
  private final long shortestWindowNanos;
  private final long longestWindowNanos;
  private final int minimumSamples;
  private final @Nullable Predicate<? super Throwable> failureIf;
  private final @Nullable IntConsumer onLimitChange;
  private final LongSupplier ticker;
  private final SampleStripes samples;
  private final AtomicLong failures = new AtomicLong();

  /** Written by the thread that closes a window. */
  private volatile int limit;

  /** Running calls in the lower half; the number of all calls so far in the upper half. */
  private volatile long calls;

  /**
   * One call in {@code timedEach} is timed. Always a power of two. Written by the thread that
   * closes a window.
   */
  private volatile int timedEach = 1;

  /** The end of the current window; written by the thread that closes the previous one. */
  private volatile long windowEndNanos;

  /** Whether a thread is closing a window: also the lock of {@link #windowBeginNanos}. */
  private volatile boolean closing;

  private long windowBeginNanos;

  AdaptiveBulkhead(AdaptiveBulkheadBuilder options) {
    this.name = options.name;
    this.algorithm = options.algorithm;
    this.shortestWindowNanos = options.shortestWindow.toNanos();
    this.longestWindowNanos = options.longestWindow.toNanos();
    this.minimumSamples = options.minimumSamples;
    this.failureIf = options.failureIf;
    this.onLimitChange = options.onLimitChange;
    this.ticker = options.ticker;
    this.samples = new SampleStripes(Runtime.getRuntime().availableProcessors(), options.tracked);
    this.limit = bounded(algorithm.limit());
    this.windowBeginNanos = ticker.getAsLong();
    this.windowEndNanos = windowBeginNanos + shortestWindowNanos;
  }

  /**
   * {@return a bulkhead with default options: {@link ConcurrencyLimit#shortQueue}, starting with 20
   * permits, with windows of at least 200 ms and 50 calls}
   *
   * @param name the name of the service, for metrics and messages
   * @throws IllegalArgumentException if the name is blank
   */
  public static AdaptiveBulkhead ofDefaults(String name) {
    return builder(ConcurrencyLimit.shortQueue())
        .window(Duration.ofMillis(200), Duration.ofSeconds(1))
        .minimumSamples(50)
        .name(name)
        .build();
  }

  /**
   * {@return a builder}
   *
   * @param algorithm finds the limit; must not be used anywhere else
   */
  public static AdaptiveBulkheadBuilder builder(ConcurrencyLimit algorithm) {
    return new AdaptiveBulkheadBuilder(algorithm);
  }

  private static int bounded(int limit) {
    return Math.max(1, Math.min(limit, LimitBounds.HIGHEST_LIMIT));
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /** {@return the current number of permits, from 1 to 65,535} */
  public int limit() {
    return limit;
  }

  /**
   * {@return the number of running calls, not negative; above the limit only after it was lowered}
   */
  public int inFlight() {
    return (int) calls;
  }

  /**
   * Acquires a permit if one is free.
   *
   * @return a permit, which must be passed exactly once to {@link #release}; 0 if none is free
   */
  public long tryAcquire() {
    while (true) {
      long now = calls;
      if ((int) now >= limit) {
        return 0;
      }
      if (CALLS.compareAndSet(this, now, now + ENTRY)) {
        long number = now >>> 32;
        return (number & (timedEach - 1)) == 0 ? permit((int) now + 1) : UNTIMED;
      }
    }
  }

  private long permit(int running) {
    boolean read = false;
    try {
      long permit = (ticker.getAsLong() << TIME_SHIFT) | Math.min(running, IN_FLIGHT_MASK);
      read = true;
      return permit;
    } finally {
      if (!read) {
        leave();
      }
    }
  }

  /**
   * Acquires a permit or throws.
   *
   * @return a permit, see {@link #tryAcquire}
   * @throws BulkheadFullException if none is free
   */
  public long acquire() {
    long permit = tryAcquire();
    if (permit == 0) {
      throw new BulkheadFullException(name, limit);
    }
    return permit;
  }

  /**
   * Returns the outcome of a call, as classified by {@link Outcome#of} and the predicate of this
   * bulkhead.
   *
   * @param failure the exception of the call, or null
   * @return the outcome for {@link #release}
   */
  public Outcome outcomeOf(@Nullable Throwable failure) {
    Outcome outcome = Attempt.outcome(failure);
    if (outcome != Outcome.TIMEOUT) {
      return judged(outcome, failure);
    }
    // One late request that continues to make calls must not lower the limit for all callers.
    Attempt attempt = Attempt.current();
    return attempt == null || attempt.claimTimeout(this) ? outcome : Outcome.NONE;
  }

  private Outcome judged(Outcome outcome, @Nullable Throwable failure) {
    if (outcome != Outcome.FAILURE || failureIf == null || failure == null) {
      return outcome;
    }
    try {
      return failureIf.test(failure) ? Outcome.TIMEOUT : outcome;
    } catch (Throwable broken) {
      logFailure("the predicate of failures", broken);
      return outcome;
    }
  }

  /**
   * Releases a permit and records the outcome of its call.
   *
   * @param permit a permit from {@link #tryAcquire}
   * @param outcome the outcome; the limit learns from {@link Outcome#SUCCESS} and {@link
   *     Outcome#TIMEOUT}
   * @throws IllegalStateException if no call is running, because a permit was released twice
   */
  public void release(long permit, Outcome outcome) {
    leave();
    if (outcome == Outcome.SUCCESS) {
      note(permit, false);
    } else if (outcome == Outcome.TIMEOUT) {
      note(permit, true);
    }
  }

  /** Uses an atomic addition, which, unlike a compare-and-set, needs no retry under contention. */
  private void leave() {
    if ((int) (long) CALLS.getAndAdd(this, -1L) == 0) {
      CALLS.getAndAdd(this, 1L);
      throw new IllegalStateException(
          "adaptive bulkhead " + name + ": released more than acquired");
    }
  }

  private void note(long permit, boolean dropped) {
    if (permit == UNTIMED) {
      if (dropped) {
        samples.addDrop();
      }
      return;
    }
    try {
      long now = ticker.getAsLong();
      samples.add(rtt(permit, now), (int) (permit & IN_FLIGHT_MASK), dropped);
      if (now - windowEndNanos > 0 && !closing) {
        closeWindow(now);
      }
    } catch (RuntimeException failure) {
      logFailure("the clock", failure);
    }
  }

  /** Returns at least 1: a clock with coarse steps shows 0, and one that steps back shows less. */
  private static long rtt(long permit, long nowNanos) {
    long rtt = ((nowNanos << TIME_SHIFT) - (permit & ~IN_FLIGHT_MASK)) >> TIME_SHIFT;
    return Math.max(rtt, 1);
  }

  private void closeWindow(long nowNanos) {
    if (!CLOSING.compareAndSet(this, false, true)) {
      return;
    }
    int before = limit;
    int after = before;
    try {
      if (nowNanos - windowEndNanos > 0) {
        after = learn(nowNanos);
      }
    } catch (Throwable failure) {
      logFailure("the algorithm", failure);
    } finally {
      closing = false;
    }
    if (after != before && onLimitChange != null) {
      notifyListener(onLimitChange, after);
    }
  }

  /**
   * Closes the window if it holds enough calls. Otherwise the window is extended, or, if it has
   * lasted long enough, ends with the call that fills it: responses often come in bursts, such as
   * those after a timeout. One thread at a time.
   */
  private int learn(long nowNanos) {
    samples.collect();
    long wanted =
        samples.minimumNanos() > longestWindowNanos / 2
            ? longestWindowNanos
            : Math.max(2 * samples.minimumNanos(), shortestWindowNanos);
    boolean isFull = samples.count() >= minimumSamples;
    if (isFull || nowNanos - windowBeginNanos < wanted) {
      windowEndNanos = nowNanos + wanted;
    }
    if (!isFull) {
      return limit;
    }
    long noted = samples.count();
    WindowSample sample = samples.end(nowNanos - windowBeginNanos, timedEach);
    timedEach = timedEach(noted);
    windowBeginNanos = nowNanos;
    limit = bounded(algorithm.update(sample));
    return limit;
  }

  private int timedEach(long samplesInWindow) {
    if (samplesInWindow > PLENTY) {
      return Math.min(2 * timedEach, MIN_TIMED);
    }
    return samplesInWindow < PLENTY / MIN_TIMED ? 1 : timedEach;
  }

  private void notifyListener(IntConsumer listener, int after) {
    try {
      listener.accept(after);
    } catch (Throwable failure) {
      logFailure("the listener", failure);
    }
  }

  /** Counts all failures and logs the 1st, 2nd, 4th, 8th..., so that they do not flood the log. */
  private void logFailure(String what, Throwable failure) {
    long count = failures.incrementAndGet();
    if ((count & (count - 1)) == 0) {
      LOG.atWarn()
          .addKeyValue("name", name)
          .addKeyValue("count", count)
          .setCause(failure)
          .log("bulkhead={}, {} failed, {} such failures so far", name, what, count);
    }
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    long permit = acquire();
    long mark = AbandonedWork.mark();
    T result;
    try {
      result = Calls.make(call);
    } catch (Throwable failure) {
      releaseAfter(mark, permit, outcomeOf(failure));
      throw failure;
    }
    releaseAfter(mark, permit, outcomeOf(null));
    return result;
  }

  /** Releases the permit once any work that the call has abandoned has finished. */
  private void releaseAfter(long mark, long permit, Outcome outcome) {
    if (AbandonedWork.isNone(mark)) {
      release(permit, outcome);
    } else {
      AbandonedWork.after(mark, () -> release(permit, outcome));
    }
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    long permit;
    try {
      permit = acquire();
    } catch (RuntimeException rejection) {
      return CompletableFuture.failedFuture(rejection);
    }
    CompletionStage<T> stage = Calls.begin(call);
    if (Calls.hasSucceeded(stage)) {
      release(permit, outcomeOf(null));
      return stage.toCompletableFuture();
    }
    Attempt attempt = Attempt.current();
    boolean beganLate = Attempt.isStopped();
    return new GuardedFuture<T>() {
      private volatile Outcome outcome = Outcome.NONE;

      @Override
      protected void onResult(@Nullable Object result, @Nullable Throwable failure) {
        outcome = beganLate ? Outcome.NONE : judged(Attempt.outcome(attempt, failure), failure);
      }

      @Override
      protected void onEnd() {
        release(permit, outcome);
      }
    }.follow(stage);
  }

  @Override
  public String toString() {
    return "AdaptiveBulkhead[name="
        + name
        + ", limit="
        + limit
        + ", inFlight="
        + inFlight()
        + ", algorithm="
        + algorithm
        + "]";
  }
}
