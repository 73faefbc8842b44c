package io.ashlar.resilience.breaker;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.call.Arguments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link CircuitBreaker}. Every option has a default. Invalid values are rejected
 * immediately. Conflicting options are rejected by {@link #build}. All rates and shares are numbers
 * from 0 to 1.
 *
 * <p>Not thread-safe. A builder may build several breakers.
 */
public final class CircuitBreakerBuilder {
  private static final int LARGEST_WINDOW = 1_000_000;
  private static final int DEFAULT_WINDOW = 100;
  private static final int DEFAULT_MINIMUM = 5;
  private static final int DEFAULT_SLICES = 10;
  private static final int MAX_SLICES = 1_000;
  private static final int MAX_PROBES = 1_000;
  private static final int UNSET = -1;
  private static final Duration SHORTEST_LEASE = Duration.ofSeconds(10);

  /** All options, checked. */
  record Options(
      String name,
      LongSupplier ticker,
      RandomGenerator random,
      Thresholds thresholds,
      int chosenMinimum,
      int windowCalls,
      long windowNanos,
      int slices,
      long slowNanos,
      int probes,
      long chosenLease,
      OpenStateBackoff waits,
      long stableNanos,
      @Nullable Predicate<? super Throwable> ignoreIf,
      @Nullable Predicate<? super Throwable> failureIf,
      @Nullable Predicate<? super @Nullable Object> failureIfResult,
      List<Consumer<? super CircuitTransition>> transitionListeners,
      List<Consumer<? super CircuitFailure>> failureListeners) {

    boolean timesCalls() {
      return thresholds.slowMillionths() != Thresholds.OFF;
    }

    boolean datesCalls() {
      return timesCalls() || windowNanos > 0;
    }

    int minimumCalls() {
      if (chosenMinimum != UNSET) {
        return chosenMinimum;
      }
      return windowNanos > 0
          ? DEFAULT_MINIMUM
          : Math.min(windowCalls, Math.max(DEFAULT_MINIMUM, windowCalls / 10));
    }

    /** Returns the lease of a probe if the latest slow probe took a certain time. */
    long leaseNanos(long slowestProbeNanos) {
      return chosenLease == 0
          ? Math.max(SHORTEST_LEASE.toNanos(), 2 * Math.max(slowNanos, slowestProbeNanos))
          : chosenLease;
    }

    CallWindow newWindow(long nowNanos) {
      if (windowNanos == 0) {
        return new CountWindow(windowCalls, minimumCalls());
      }
      int processors = Runtime.getRuntime().availableProcessors();
      return new TimeWindow(windowNanos, slices, minimumCalls(), processors, nowNanos);
    }
  }

  private String name = "circuit";
  private LongSupplier ticker = System::nanoTime;
  private RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
  private int windowCalls = DEFAULT_WINDOW;
  private long windowNanos;
  private int slices;
  private int minimumCalls = UNSET;
  private long failedMillionths = Thresholds.millionths("failureRate", 0.5);
  private long slowMillionths = Thresholds.OFF;
  private long slowNanos;
  private int probes = 10;
  private long leaseNanos;
  private long waitNanos = Duration.ofSeconds(30).toNanos();
  private double waitFactor = 2;
  private long longestWaitNanos = Duration.ofMinutes(5).toNanos();
  private double jitter = 0.2;
  private long stableNanos = Duration.ofMinutes(5).toNanos();
  private @Nullable Predicate<? super Throwable> ignoreIf;
  private @Nullable Predicate<? super Throwable> failureIf;
  private @Nullable Predicate<? super @Nullable Object> failureIfResult;
  private final List<Consumer<? super CircuitTransition>> transitionListeners = new ArrayList<>();
  private final List<Consumer<? super CircuitFailure>> failureListeners = new ArrayList<>();

  CircuitBreakerBuilder() {}

  /**
   * Sets the name, for metrics and messages. Default: {@code "circuit"}.
   *
   * @param name a non-blank string
   * @return this builder
   * @throws IllegalArgumentException if the name is blank
   */
  public CircuitBreakerBuilder name(String name) {
    this.name = Arguments.name(name);
    return this;
  }

  /**
   * Computes the failure and slow-call rates over a fixed number of recent calls. Default: 100
   * calls. Replaces {@link #timeWindow}.
   *
   * @param calls the number of calls, from 1 to 1,000,000; each takes one byte of memory
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public CircuitBreakerBuilder countWindow(int calls) {
    windowCalls = inRange("countWindow", calls, LARGEST_WINDOW);
    windowNanos = 0;
    return this;
  }

  /**
   * Computes the failure and slow-call rates over a sliding time window, which advances in ten
   * slices. Replaces {@link #countWindow}.
   *
   * @param window the length of the window, from 1 millisecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the length is out of range
   */
  public CircuitBreakerBuilder timeWindow(Duration window) {
    return timeWindow(window, DEFAULT_SLICES);
  }

  /**
   * Computes the failure and slow-call rates over a sliding time window with the given number of
   * slices. Replaces {@link #countWindow}.
   *
   * @param window the length of the window, from 1 millisecond to 366 days
   * @param slices the number of slices, from 1 to 1,000, into which the window is divided. The
   *     window advances one slice at a time, and each slice takes about 100 bytes
   * @return this builder
   * @throws IllegalArgumentException if an argument is out of range
   */
  public CircuitBreakerBuilder timeWindow(Duration window, int slices) {
    long nanos = Arguments.positive("timeWindow", window);
    if (nanos < 1_000_000) {
      throw new IllegalArgumentException("timeWindow=" + window + ", must be >= 1 ms");
    }
    this.slices = inRange("slices", slices, MAX_SLICES);
    this.windowNanos = nanos;
    return this;
  }

  /**
   * Sets how many calls the window must hold before the circuit can open. Default: a tenth of the
   * {@link #countWindow}, but at least 5 calls; 5 calls in a {@link #timeWindow}.
   *
   * @param calls at least 1, and not more than the {@link #countWindow}
   * @return this builder
   * @throws IllegalArgumentException if the number is below 1
   */
  public CircuitBreakerBuilder minimumCalls(int calls) {
    minimumCalls = inRange("minimumCalls", calls, Integer.MAX_VALUE);
    return this;
  }

  /**
   * Sets the fraction of failed calls that opens the circuit. Default: 0.5, half of them.
   *
   * @param threshold above 0, at most 1
   * @return this builder
   * @throws IllegalArgumentException if the share is out of range, for example because it is a
   *     percentage
   */
  public CircuitBreakerBuilder failureRate(double threshold) {
    failedMillionths = Thresholds.millionths("failureRate", threshold);
    return this;
  }

  /**
   * Also opens the circuit if too many calls are slow, whether they fail or not. Default: off, and
   * calls are not timed.
   *
   * @param threshold the fraction of slow calls that opens the circuit, above 0, at most 1
   * @param slowCallDuration the duration from which a call is slow, from 1 nanosecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if an argument is out of range
   */
  public CircuitBreakerBuilder slowCallRate(double threshold, Duration slowCallDuration) {
    long nanos = Arguments.positive("slowCallDuration", slowCallDuration);
    slowMillionths = Thresholds.millionths("slowCallRate", threshold);
    slowNanos = nanos;
    return this;
  }

  /**
   * Sets how many probes a half-open circuit allows. Default: 10.
   *
   * @param calls from 1 to 1,000
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public CircuitBreakerBuilder probes(int calls) {
    probes = inRange("probes", calls, MAX_PROBES);
    return this;
  }

  /**
   * Sets how long a probe may take. A probe that takes longer counts as a failure as soon as
   * another caller needs its slot. Default: twice the latency of earlier probes or twice the {@link
   * #slowCallRate} threshold, whichever is longer, but at least 10 seconds.
   *
   * @param lease from 1 nanosecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public CircuitBreakerBuilder probeLease(Duration lease) {
    leaseNanos = Arguments.positive("probeLease", lease);
    return this;
  }

  /**
   * Sets a fixed time for which a circuit stays open before it is probed. The wait neither grows
   * nor has {@linkplain #waitJitter jitter}, unless you set that afterwards.
   *
   * @param wait from 1 nanosecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public CircuitBreakerBuilder openWait(Duration wait) {
    Arguments.positive("openWait", wait);
    return openWait(wait, 1, wait).waitJitter(0);
  }

  /**
   * Sets how long a circuit stays open before it is probed. Default: 30 seconds, then twice as long
   * each time, up to 5 minutes.
   *
   * @param initialWait the first wait, from 1 nanosecond to 366 days
   * @param factor the factor between two waits, from 1 to 100
   * @param maxWait the longest wait, not below the first
   * @return this builder
   * @throws IllegalArgumentException if an argument is out of range
   */
  public CircuitBreakerBuilder openWait(Duration initialWait, double factor, Duration maxWait) {
    long firstNanos = Arguments.positive("initialWait", initialWait);
    long longestNanos = Arguments.positive("maxWait", maxWait);
    if (!(factor >= 1 && factor <= 100)) {
      throw new IllegalArgumentException("factor=" + factor + ", must be from 1 to 100");
    }
    if (longestNanos < firstNanos) {
      throw new IllegalArgumentException(
          "maxWait=" + maxWait + ", must be >= initialWait=" + initialWait);
    }
    waitNanos = firstNanos;
    waitFactor = factor;
    longestWaitNanos = longestNanos;
    return this;
  }

  /**
   * Sets the maximum fraction by which the open-state wait is randomly shortened. Default: 0.2, so
   * a wait takes between 80 and 100% of its nominal duration.
   *
   * @param fraction from 0 to 1
   * @return this builder
   * @throws IllegalArgumentException if the share is out of range
   */
  public CircuitBreakerBuilder waitJitter(double fraction) {
    if (!(fraction >= 0 && fraction <= 1)) {
      throw new IllegalArgumentException("waitJitter=" + fraction + ", must be from 0 to 1");
    }
    jitter = fraction;
    return this;
  }

  /**
   * Sets how long a circuit must stay closed before its open-state wait is reset to the initial
   * value. Default: 5 minutes.
   *
   * @param duration from 1 nanosecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the duration is out of range
   */
  public CircuitBreakerBuilder stableAfter(Duration duration) {
    stableNanos = Arguments.positive("stableAfter", duration);
    return this;
  }

  /**
   * Sets which exceptions are failures of the service; others count as successes. Default: those
   * that {@link Outcome#of} classifies as failures or timeouts.
   *
   * <p>The predicate decides about every exception, including timeouts, and sees it without a
   * {@code CompletionException} or {@code ExecutionException} around it. Only calls that a guard
   * has rejected or the caller has cancelled are never counted, nor are those that {@link
   * #ignoreIf} selects.
   *
   * @param predicate returns true for failures; if it throws, the exception counts as a failure
   * @return this builder
   */
  public CircuitBreakerBuilder failureIf(Predicate<? super Throwable> predicate) {
    this.failureIf = Objects.requireNonNull(predicate, "predicate");
    return this;
  }

  /**
   * Sets which exceptions say nothing about the service. Such a call counts neither as a success
   * nor as a failure, and is not a slow call. If it was a probe, another call takes its place.
   * Default: none.
   *
   * <p>Use this for an invalid request that may never have reached the service. If {@link
   * #failureIf} excluded it instead, it would count as a success, and many such calls would hide an
   * outage. This predicate is asked first, and sees the same exceptions.
   *
   * @param predicate returns true for exceptions to ignore; if it throws, that counts as false
   * @return this builder
   */
  public CircuitBreakerBuilder ignoreIf(Predicate<? super Throwable> predicate) {
    this.ignoreIf = Objects.requireNonNull(predicate, "predicate");
    return this;
  }

  /**
   * Sets which results are failures of the service. Default: none.
   *
   * @param predicate returns true for failures and accepts null if a call returns it; if it throws,
   *     the result counts as a success
   * @return this builder
   */
  public CircuitBreakerBuilder failureIfResult(Predicate<? super @Nullable Object> predicate) {
    this.failureIfResult = Objects.requireNonNull(predicate, "predicate");
    return this;
  }

  /**
   * Adds a listener for state transitions. Default: none.
   *
   * @param listener called by the thread that made the transition; its exceptions are logged
   * @return this builder
   */
  public CircuitBreakerBuilder onTransition(Consumer<? super CircuitTransition> listener) {
    transitionListeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Adds a listener for calls that the breaker records as failures. Rejected, ignored and merely
   * slow calls are not reported, and neither are calls that began before the last transition.
   * Default: none.
   *
   * @param listener called by the thread that recorded the failure, after any transition that the
   *     failure has caused; its exceptions are logged
   * @return this builder
   */
  public CircuitBreakerBuilder onFailure(Consumer<? super CircuitFailure> listener) {
    failureListeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Sets the time source. Default: {@link System#nanoTime}.
   *
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @return this builder
   */
  public CircuitBreakerBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of randomness for the waits. Default: {@code ThreadLocalRandom}.
   *
   * @param random a thread-safe generator, which must not throw
   * @return this builder
   */
  public CircuitBreakerBuilder random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Builds a closed breaker.
   *
   * @return a new breaker
   * @throws IllegalStateException if {@link #minimumCalls} is above {@link #countWindow}: the
   *     circuit would never open
   */
  public CircuitBreaker build() {
    return new CircuitBreaker(options());
  }

  Options options() {
    if (windowNanos == 0 && minimumCalls > windowCalls) {
      throw new IllegalStateException(
          "minimumCalls=" + minimumCalls + " is above countWindow=" + windowCalls);
    }
    return new Options(
        name,
        ticker,
        random,
        new Thresholds(failedMillionths, slowMillionths),
        minimumCalls,
        windowCalls,
        windowNanos,
        slices,
        slowNanos,
        probes,
        leaseNanos,
        new OpenStateBackoff(waitNanos, waitFactor, longestWaitNanos, jitter),
        stableNanos,
        ignoreIf,
        failureIf,
        failureIfResult,
        List.copyOf(transitionListeners),
        List.copyOf(failureListeners));
  }

  private static int inRange(String option, int value, int max) {
    if (value < 1 || value > max) {
      throw new IllegalArgumentException(option + "=" + value + ", must be from 1 to " + max);
    }
    return value;
  }
}
