package io.ashlar.resilience.breaker;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.call.CallContext;
import io.ashlar.resilience.call.CallbackFailures;
import io.ashlar.resilience.call.Calls;
import io.ashlar.resilience.call.GuardFuture;
import io.ashlar.resilience.call.NestedGuards;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops calls to a failing service. While too many calls fail, the breaker rejects new ones
 * immediately, so that callers fail fast and the service can recover.
 *
 * <pre>{@code
 * CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
 * int left = breaker.call(() -> stock.query(item));
 * }</pre>
 *
 * <h2>States</h2>
 *
 * {@link CircuitState#CLOSED}: calls pass, and their outcomes are kept in a count-based or
 * time-based sliding window. The circuit opens when the fraction of failed or of slow calls reaches
 * its threshold, if the window holds enough calls.
 *
 * <p>{@link CircuitState#OPEN}: calls are rejected for a while. Each time the circuit opens again
 * before it has been closed for long enough, it stays open longer. The wait is shortened at random,
 * so that many clients do not return at the same moment.
 *
 * <p>{@link CircuitState#HALF_OPEN}: a fixed number of calls pass as probes. As soon as enough
 * probes have finished, the circuit closes or opens again by the same thresholds.
 *
 * <p>{@link #transitionTo} sets the state manually. The pattern is Nygard's (Release It!, 2007,
 * chapter 5). The breaker logs at WARN level when it opens, and at INFO level when it closes.
 *
 * <h2>Time limits</h2>
 *
 * Put the breaker outside the time limiter of its service, as a pipeline does. A time limit around
 * the breaker belongs to the caller, who may have spent it on other work, so its expiry never
 * counts against the service. Neither does an exception that the call throws after that expiry,
 * unless it comes from a time limiter inside the breaker. A call that had no time left when it
 * began is not counted at all.
 *
 * <h2>Permits</h2>
 *
 * {@link #call} and {@link #callAsync} manage permits for you. Code that cannot use them acquires a
 * permit and releases it with the outcome:
 *
 * <pre>{@code
 * long permit = breaker.tryAcquire(); // 0: do not call
 * if (permit != 0) {
 *   long start = breaker.startNanos();
 *   breaker.release(permit, start, Outcome.SUCCESS);
 * }
 * }</pre>
 *
 * <p>A permit is a number that identifies the phase of the breaker in which it was issued. An
 * outcome counts only in that phase: if the circuit has opened and is being probed, outcomes of
 * older calls are {@linkplain CircuitStats#stale stale} and change nothing.
 *
 * <p>The permit of a probe is a lease. If a caller never releases it, because its thread died or
 * the service hangs, the lease expires and the probe counts as failed. So the half-open state
 * cannot last indefinitely. The length of a lease follows the observed latency of the service.
 *
 * <h2>Cost</h2>
 *
 * A closed breaker with a count-based window reads no clock, and writes nothing while all calls
 * succeed. A time-based window reads the clock once per call, and slow-call detection reads it
 * twice. Nothing is allocated. The state is one reference to an immutable phase: a state, its
 * deadline, its window and its probes change together, and if two threads try to open the circuit,
 * only one succeeds.
 *
 * <p>Thread-safe. Nothing blocks.
 */
public final class CircuitBreaker implements Guard {
  private static final Logger LOG = LoggerFactory.getLogger(CircuitBreaker.class);
  private static final VarHandle PHASE;

  /** The start of a call that is not timed. */
  private static final long UNTIMED = Long.MIN_VALUE;

  static {
    try {
      PHASE = MethodHandles.lookup().findVarHandle(CircuitBreaker.class, "phase", Phase.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final String name;
  private final LongSupplier ticker;
  private final LongAdder rejected = new LongAdder();
  private final LongAdder ignored = new LongAdder();
  private final LongAdder stale = new LongAdder();
  private final LongAdder expired = new LongAdder();
  private final LongAdder opened = new LongAdder();
  private final CallbackFailures failedCallbacks;
  private final CircuitBreakerBuilder.Options options;

  /** Replaced by compare-and-set; immutable except for the counts of its windows and probes. */
  private volatile Phase phase;

  /** The estimated peak latency of successful probes. Concurrent updates may be lost. */
  private volatile long slowestProbeNanos;

  CircuitBreaker(CircuitBreakerBuilder.Options options) {
    this.options = options;
    this.name = options.name();
    this.failedCallbacks = new CallbackFailures(LOG, "breaker", name);
    this.ticker = options.ticker();
    long now = ticker.getAsLong();
    CallWindow window = options.newWindow(now);
    this.phase =
        new Phase.Passing(
            options, CircuitState.CLOSED, /* number= */ 0, /* openings= */ 0, now, window);
  }

  /**
   * Returns a breaker with default options: it opens when half of the last 100 calls have failed.
   *
   * @param name the name of the service, for metrics and messages
   * @return a closed breaker
   */
  public static CircuitBreaker ofDefaults(String name) {
    return builder(name).build();
  }

  /** {@return a builder, with the default options} */
  public static CircuitBreakerBuilder builder() {
    return new CircuitBreakerBuilder();
  }

  /**
   * {@return a builder, with the given name and the default options}
   *
   * @param name the name of the service, for metrics and messages
   * @throws IllegalArgumentException if the name is blank
   */
  public static CircuitBreakerBuilder builder(String name) {
    return builder().name(name);
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /** {@return the state} An open circuit becomes half-open with the first call after its wait. */
  public CircuitState state() {
    return phase.state;
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    return call(call, /* innerStartNanos= */ null);
  }

  private <T extends @Nullable Object, X extends Exception> T call(
      Call<T, X> call, @Nullable AtomicLong innerStartNanos) throws X {
    Objects.requireNonNull(call, "call");
    long permit = acquire();
    long start = startNanos();
    CallContext caller = CallContext.current();
    boolean wasAlreadyExpired = caller.hasExpired();
    T result;
    try {
      result = Calls.make(call);
    } catch (Throwable failure) {
      finish(
          permit,
          start,
          innerStartNanos,
          wasAlreadyExpired ? Outcome.NONE : outcomeFor(caller, null, failure),
          null,
          failure);
      throw failure;
    }
    finish(
        permit,
        start,
        innerStartNanos,
        wasAlreadyExpired ? Outcome.NONE : outcomeOf(result, null),
        result,
        null);
    return result;
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    return callAsync(call, /* innerStartNanos= */ null);
  }

  private <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call, @Nullable AtomicLong innerStartNanos) {
    Objects.requireNonNull(call, "call");
    long permit;
    long start;
    try {
      permit = acquire();
      start = startNanos();
    } catch (RuntimeException rejection) {
      return CompletableFuture.failedFuture(rejection);
    }
    CallContext caller = CallContext.current();
    boolean wasAlreadyExpired = caller.hasExpired();
    return GuardFuture.observing(
        Calls.<T>begin(call),
        (result, failure) ->
            finish(
                permit,
                start,
                innerStartNanos,
                wasAlreadyExpired ? Outcome.NONE : outcomeFor(caller, result, failure),
                result,
                failure));
  }

  /**
   * Classifies a call, but ignores its exception if the caller's own time limit has expired,
   * because a client can report that expiry as any exception.
   */
  private Outcome outcomeFor(
      CallContext caller, @Nullable Object result, @Nullable Throwable failure) {
    boolean isCutShort =
        failure != null
            && !(Calls.cause(failure) instanceof ResilienceException)
            && caller.hasTimedOut();
    return isCutShort ? Outcome.NONE : outcomeOf(result, failure);
  }

  private static long startOf(long outerStart, @Nullable AtomicLong innerStartNanos) {
    return innerStartNanos == null || innerStartNanos.get() == UNTIMED
        ? outerStart
        : innerStartNanos.get();
  }

  /**
   * Returns a guard that applies this breaker first and then the inner guard. The time that a call
   * waits in that guard does not make it a slow call.
   */
  @Override
  public Guard around(Guard inner) {
    if (!options.timesCalls()) {
      return new NestedGuards(this, inner);
    }
    return new NestedGuards(this, inner) {
      @Override
      public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
        AtomicLong innerStartNanos = new AtomicLong(UNTIMED);
        Call<T, X> timed = recordingStart(call, innerStartNanos);
        return CircuitBreaker.this.call(() -> inner.call(timed), innerStartNanos);
      }

      @Override
      public <T extends @Nullable Object> CompletableFuture<T> callAsync(
          Call<? extends CompletionStage<T>, ?> call) {
        AtomicLong innerStartNanos = new AtomicLong(UNTIMED);
        Call<? extends CompletionStage<T>, ?> timed = recordingStart(call, innerStartNanos);
        return CircuitBreaker.this.callAsync(() -> inner.callAsync(timed), innerStartNanos);
      }
    };
  }

  private <T extends @Nullable Object, X extends Exception> Call<T, X> recordingStart(
      Call<T, X> call, AtomicLong innerStartNanos) {
    Objects.requireNonNull(call, "call");
    return () -> {
      innerStartNanos.compareAndSet(UNTIMED, startNanos());
      return call.call();
    };
  }

  /**
   * Acquires a permit for a call.
   *
   * @return a permit, which must be passed exactly once to {@link #release}; 0 if the call is
   *     rejected
   */
  public long tryAcquire() {
    Phase current = phase;
    return current instanceof Phase.Passing ? current.permit : admit(ticker.getAsLong());
  }

  private long admit(long nowNanos) {
    while (true) {
      Phase current = phase;
      if (current instanceof Phase.Passing) {
        return current.permit;
      }

      if (current instanceof Phase.Waiting waiting) {
        if (!waiting.isOver(nowNanos)) {
          return reject();
        }
        replace(waiting, newHalfOpenPhase(waiting, nowNanos), "its wait has ended");
        continue;
      }
      HalfOpenPhase halfOpen = (HalfOpenPhase) current;
      long probe = halfOpen.tryLease(nowNanos);
      if (probe != PermitEncoding.NONE) {
        if (phase == halfOpen) {
          return probe;
        }
        halfOpen.release(probe); // leased in a phase that had just ended
        continue;
      }
      expired.add(halfOpen.expire(nowNanos));
      transitionIfProbesDecided(halfOpen);
      if (phase == halfOpen) {
        return reject();
      }
    }
  }

  private long reject() {
    rejected.increment();
    return PermitEncoding.NONE;
  }

  /**
   * Acquires a permit or throws.
   *
   * @return a permit, see {@link #tryAcquire()}
   * @throws CircuitOpenException if the call is rejected
   */
  public long acquire() {
    long permit = tryAcquire();
    if (permit == PermitEncoding.NONE) {
      throw new CircuitOpenException(name, phase.state, retryAfterNanos());
    }
    return permit;
  }

  /**
   * Returns the start time to pass to {@link #release}. Call this method just before making the
   * call.
   *
   * @return the time, or a number that stands for "not timed" if the breaker does not need it
   */
  public long startNanos() {
    return phase.timesStarts ? ticker.getAsLong() : UNTIMED;
  }

  /**
   * Returns the outcome of a call, as classified by {@link Outcome#of} and the predicates of this
   * breaker.
   *
   * @param result the result; ignored if the call threw an exception
   * @param failure the exception, or null
   * @return the outcome for {@link #release}
   */
  @SuppressWarnings("NullAway") // the predicate for results accepts null
  public Outcome outcomeOf(@Nullable Object result, @Nullable Throwable failure) {
    if (failure == null) {
      Predicate<? super @Nullable Object> failed = options.failureIfResult();
      return failed != null && testOrDefault(failed, result, /* otherwise= */ false)
          ? Outcome.FAILURE
          : Outcome.SUCCESS;
    }
    Outcome byDefault = Outcome.of(failure);
    Predicate<? super Throwable> ignores = options.ignoreIf();
    Predicate<? super Throwable> failed = options.failureIf();
    if ((ignores == null && failed == null) || Calls.isRejectedOrCancelled(failure)) {
      return byDefault;
    }
    if (ignores != null && testOrDefault(ignores, Calls.cause(failure), /* otherwise= */ false)) {
      return Outcome.NONE;
    }
    if (failed == null) {
      return byDefault;
    }
    if (!testOrDefault(failed, Calls.cause(failure), /* otherwise= */ true)) {
      return Outcome.SUCCESS;
    }
    return byDefault.isFailure() ? byDefault : Outcome.FAILURE;
  }

  private <S extends @Nullable Object> boolean testOrDefault(
      Predicate<? super S> predicate, S subject, boolean otherwise) {
    try {
      return predicate.test(subject);
    } catch (Throwable failure) {
      // Catch everything, because the call's own outcome must still reach the caller.
      failedCallbacks.add("a predicate failed", failure);
      return otherwise;
    }
  }

  /**
   * Releases a permit and records the outcome of its call. This method never throws, so that the
   * caller can pass on its own result or exception.
   *
   * @param permit the permit
   * @param startNanos the start of the call, from {@link #startNanos}
   * @param outcome the outcome; {@link Outcome#NONE} returns the permit without counting the call
   */
  public void release(long permit, long startNanos, Outcome outcome) {
    finish(
        permit,
        startNanos,
        /* innerStartNanos= */ null,
        outcome,
        /* result= */ null,
        /* failure= */ null);
  }

  /**
   * Releases a permit and records the outcome. The probe latency is measured from {@code
   * startNanos}, because a lease must also cover the wait in an inner guard. Slow calls are
   * measured from {@code innerStartNanos}, if it is set, which excludes that wait.
   */
  private void finish(
      long permit,
      long startNanos,
      @Nullable AtomicLong innerStartNanos,
      Outcome outcome,
      @Nullable Object result,
      @Nullable Throwable failure) {
    if (outcome == Outcome.NONE) {
      releaseUncounted(permit);
      return;
    }
    Phase current = phase;
    long callStartNanos = startOf(startNanos, innerStartNanos);
    // A load balancer passes the start of every call, but few phases use its duration.
    boolean usesDuration = current.timesStarts || PermitEncoding.phase(permit) != current.permit;
    long now =
        (callStartNanos != UNTIMED && usesDuration) || current.datesCalls ? ticker.getAsLong() : 0;
    int failed = outcome == Outcome.SUCCESS ? CallWindow.GOOD : CallWindow.FAILED;
    boolean slow =
        current.timesCalls
            && callStartNanos != UNTIMED
            && now - callStartNanos >= options.slowNanos();
    boolean isRecorded =
        report(current, permit, slow ? failed | CallWindow.SLOW : failed, startNanos, now);
    if (isRecorded && outcome != Outcome.SUCCESS && !options.failureListeners().isEmpty()) {
      Throwable cause = failure == null ? null : Calls.cause(failure);
      notify(options.failureListeners(), new CircuitFailure(name, outcome, result, cause));
    }
  }

  private void releaseUncounted(long permit) {
    Phase current = phase;
    if (PermitEncoding.phase(permit) == current.permit
        && (!(current instanceof HalfOpenPhase halfOpen) || halfOpen.release(permit))) {
      ignored.increment();
    } else {
      stale.increment();
    }
  }

  /** Returns whether the outcome was recorded. */
  private boolean report(Phase current, long permit, int outcome, long startNanos, long nowNanos) {
    int failed = outcome & CallWindow.FAILED;
    if (PermitEncoding.phase(permit) != current.permit) {
      updateProbeLatency(failed, startNanos, nowNanos);
      stale.increment();
      return false;
    }
    CallWindow window = current.window();
    if (window != null) {
      if (window.add(outcome, nowNanos) && current.state == CircuitState.CLOSED) {
        openIfThresholdsReached(current, window, nowNanos);
      }
      return true;
    }
    if (current instanceof HalfOpenPhase halfOpen) {
      updateProbeLatency(failed, startNanos, nowNanos);
      if (halfOpen.report(permit, outcome)) {
        transitionIfProbesDecided(halfOpen);
        return true;
      }
      stale.increment();
    }
    return false;
  }

  /**
   * Updates the latency estimate, which sets the length of probe leases. Stale successes count too,
   * because a probe that succeeds after its lease has expired shows that the lease was too short.
   */
  private void updateProbeLatency(int failed, long startNanos, long nowNanos) {
    if (failed == CallWindow.GOOD && startNanos != UNTIMED) {
      long previousPeak = slowestProbeNanos;
      // The peak decays by an eighth with each success, so that one outlier is soon forgotten.
      slowestProbeNanos = Math.max(nowNanos - startNanos, previousPeak - previousPeak / 8);
    }
  }

  private void openIfThresholdsReached(Phase closed, CallWindow window, long nowNanos) {
    CallWindow.Counts counts = window.counts(nowNanos);
    if (counts.total() < options.minimumCalls()
        || !options.thresholds().areReached(counts.total(), counts.failed(), counts.slow())) {
      return;
    }
    long now = ticker.getAsLong();
    // After a long enough closed period, the wait starts again from its shortest value.
    int openings = now - closed.since >= options.stableNanos() ? 1 : closed.openings + 1;
    replace(closed, waiting(CircuitState.OPEN, closed, openings, now), counts.toString());
  }

  private void transitionIfProbesDecided(HalfOpenPhase halfOpen) {
    HalfOpenPhase.ProbeResult verdict = halfOpen.verdict(options.thresholds());
    if (verdict == HalfOpenPhase.ProbeResult.UNDECIDED) {
      return;
    }
    long now = ticker.getAsLong();
    if (verdict == HalfOpenPhase.ProbeResult.HEALTHY) {
      replace(halfOpen, recovered(halfOpen, now), "its probes succeeded");
    } else {
      replace(
          halfOpen,
          waiting(CircuitState.OPEN, halfOpen, halfOpen.openings + 1, now),
          "its probes failed");
    }
  }

  private Phase.Waiting waiting(CircuitState state, Phase before, int openings, long nowNanos) {
    long wait = options.waits().nanos(openings, options.random().nextDouble());
    return new Phase.Waiting(
        options, state, nextPhaseNumber(before), openings, nowNanos, nowNanos + wait);
  }

  private HalfOpenPhase newHalfOpenPhase(Phase before, long nowNanos) {
    long lease = options.leaseNanos(slowestProbeNanos);
    return new HalfOpenPhase(options, nextPhaseNumber(before), before.openings, nowNanos, lease);
  }

  private Phase recovered(Phase before, long nowNanos) {
    CallWindow window = options.newWindow(nowNanos);
    return new Phase.Passing(
        options, CircuitState.CLOSED, nextPhaseNumber(before), before.openings, nowNanos, window);
  }

  private static int nextPhaseNumber(Phase before) {
    return PermitEncoding.number(before.permit) + 1;
  }

  /**
   * Sets the state. The window is emptied, and outcomes of running calls become stale. {@link
   * CircuitState#CLOSED} also resets the wait.
   *
   * @param state the new state; may be the current one
   */
  public void transitionTo(CircuitState state) {
    Objects.requireNonNull(state, "state");
    while (true) {
      Phase before = phase;
      if (replace(before, newPhase(state, before, ticker.getAsLong()), "set manually")) {
        return;
      }
    }
  }

  private Phase newPhase(CircuitState state, Phase before, long nowNanos) {
    int number = nextPhaseNumber(before);
    return switch (state) {
      case CLOSED, METRICS_ONLY ->
          new Phase.Passing(
              options, state, number, /* openings= */ 0, nowNanos, options.newWindow(nowNanos));
      case DISABLED ->
          new Phase.Passing(
              options, state, number, /* openings= */ 0, nowNanos, /* window= */ null);
      case OPEN, FORCED_OPEN -> waiting(state, before, before.openings + 1, nowNanos);
      case HALF_OPEN -> newHalfOpenPhase(before, nowNanos);
    };
  }

  private boolean replace(Phase before, Phase next, String reason) {
    if (!PHASE.compareAndSet(this, before, next)) {
      return false;
    }
    if (next.state == CircuitState.OPEN) {
      opened.increment();
    }
    if (before.state != next.state) {
      log(before.state, next.state, reason);
      notify(
          options.transitionListeners(),
          new CircuitTransition(
              name, before.state, next.state, PermitEncoding.number(next.permit)));
    }
    return true;
  }

  /** Logs a transition, in the style of the load balancer's health log. */
  private void log(CircuitState from, CircuitState to, String reason) {
    String message = "circuit {} was {}, is {}: {}";
    if (to == CircuitState.OPEN || to == CircuitState.FORCED_OPEN) {
      LOG.warn(message, name, from, to, reason);
    } else if (to == CircuitState.CLOSED) {
      LOG.info(message, name, from, to, reason);
    }
  }

  private <E> void notify(List<Consumer<? super E>> listeners, E event) {
    for (Consumer<? super E> listener : listeners) {
      try {
        listener.accept(event);
      } catch (Throwable failure) {
        // Catch everything, because a listener must not affect the caller's call.
        failedCallbacks.add("a listener failed", failure);
      }
    }
  }

  /**
   * Returns the time until a call may be admitted.
   *
   * @return nanoseconds; 0 if a call would be admitted now, {@link Long#MAX_VALUE} if none will be
   *     until the state is set manually
   */
  public long retryAfterNanos() {
    return switch (phase) {
      case Phase.Passing _ -> 0;
      case Phase.Waiting waiting -> waiting.leftNanos(ticker.getAsLong());
      case HalfOpenPhase halfOpen -> halfOpen.leftNanos(ticker.getAsLong());
    };
  }

  /** {@return a snapshot of the statistics} */
  public CircuitStats stats() {
    Phase current = phase;
    CallWindow window = current.window();
    CallWindow.Counts counts =
        window == null
            ? new CallWindow.Counts(0, 0, 0)
            : window.counts(options.windowNanos() > 0 ? ticker.getAsLong() : 0);
    return new CircuitStats(
        current.state,
        counts.total(),
        counts.failed(),
        counts.slow(),
        current instanceof HalfOpenPhase halfOpen ? halfOpen.leased() : 0,
        rejected.sum(),
        ignored.sum(),
        stale.sum(),
        expired.sum(),
        failedCallbacks.count(),
        opened.sum());
  }

  @Override
  public String toString() {
    return "CircuitBreaker[name=" + name + ", state=" + phase.state + "]";
  }
}
