package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.call.Attempt;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint with the state that its balancer keeps: running calls, latency, failures, health.
 *
 * <p>A member exists as long as its endpoint is listed. Its statistics survive new snapshots and
 * policy changes. Policies read it. Only the balancer changes it, except that {@link #report} adds
 * what the endpoint reports about itself.
 *
 * <p>Thread-safe. Each value is consistent in itself; two values that are read one after the other
 * may belong to different moments.
 */
public final class Member {
  /** The result of {@link #begin} if the call is rejected. */
  static final long REJECTED = 0;

  /** The permit of a member without a circuit breaker. */
  private static final long FREE = 1;

  private static final VarHandle IN_FLIGHT;
  private static final VarHandle LATENCY;
  private static final VarHandle FAILING;
  private static final VarHandle REASONS;
  private static final VarHandle SUCCEEDED;
  private static final VarHandle FAILED;
  private static final VarHandle CANCELLED;
  private static final VarHandle LATENCIES;
  private static final VarHandle FAILURES_IN_ROW;
  private static final VarHandle PARDONED_FAILURES;
  private static final VarHandle TRIAL;

  /** So far below 0 that no number of successes leads back. */
  private static final int FAILED_ON_TRIAL = Integer.MIN_VALUE;

  /** The weight of one more outcome in the share of failures. */
  private static final float OUTCOME = 0.25f;

  /** Smaller shares of failures are treated as 0. */
  private static final float NEGLIGIBLE = 0.01f;

  /** How long a report is valid, in ticks: about a second. */
  private static final int REPORT_LIFE = PackedEwma.tick(1_000_000_000);

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      IN_FLIGHT = lookup.findVarHandle(Member.class, "inFlight", int.class);
      LATENCY = lookup.findVarHandle(Member.class, "latency", long.class);
      FAILING = lookup.findVarHandle(Member.class, "failing", long.class);
      REASONS = lookup.findVarHandle(Member.class, "reasons", int.class);
      SUCCEEDED = lookup.findVarHandle(Member.class, "succeeded", long.class);
      FAILED = lookup.findVarHandle(Member.class, "failed", long.class);
      CANCELLED = lookup.findVarHandle(Member.class, "cancelled", long.class);
      LATENCIES = lookup.findVarHandle(Member.class, "latencies", long.class);
      FAILURES_IN_ROW = lookup.findVarHandle(Member.class, "consecutiveFailures", int.class);
      PARDONED_FAILURES = lookup.findVarHandle(Member.class, "pardonedFailures", long.class);
      TRIAL = lookup.findVarHandle(Member.class, "trial", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /**
   * A report of the endpoint about itself.
   *
   * @param own running calls of this balancer at that time
   * @param tick when it arrived
   */
  private record TimestampedReport(LoadReport report, int own, int tick) {}

  private final ClusterContext fleet;
  private final @Nullable CircuitBreaker breaker;

  /** Replaced under the balancer's lock, never by an endpoint on another server. */
  private volatile Endpoint endpoint;

  /** Raised when a lease begins, lowered when it is closed. */
  private volatile int inFlight;

  /** The peak-sensitive mean of latencies, see {@link PackedEwma}. Changed by compare-and-set. */
  private volatile long latency;

  /** The share of failures, see {@link PackedEwma}. Changed by compare-and-set. */
  private volatile long failing;

  /** Failures since the last success, which resets it. */
  private volatile int consecutiveFailures;

  // Totals, which only grow.
  private volatile long succeeded;
  private volatile long failed;
  private volatile long cancelled;
  private volatile long latencies;

  /** The bits of the current {@link HealthReason}s, changed atomically. */
  private volatile int reasons;

  /** Whether one call at a time is accepted. Written under the balancer's lock. */
  private volatile boolean onTrial;

  /** Successes on trial; negative after a failure. */
  private volatile int trial;

  /**
   * Running calls that do not count as the one call on trial: those from before, and long ones. A
   * stream may last for hours and must not block all other calls. Reduced as they end; a race may
   * admit one additional call.
   */
  private volatile int older;

  /** When the latest call on trial began. */
  private volatile long trialCall;

  /** Outcomes of calls that began earlier are ignored. Written under the balancer's lock. */
  private volatile long pardoned;

  /** The number of ignored failures. */
  private volatile long pardonedFailures;

  /** The latest report. */
  private volatile @Nullable TimestampedReport reported;

  Member(Endpoint endpoint, ClusterContext fleet, @Nullable CircuitBreaker breaker) {
    this.endpoint = endpoint;
    this.fleet = fleet;
    this.breaker = breaker;
    this.pardoned = fleet.ticker.getAsLong();
  }

  /**
   * Returns the endpoint.
   *
   * @return its latest description
   */
  public Endpoint endpoint() {
    return endpoint;
  }

  /**
   * Returns the number of running calls.
   *
   * @return the number of open leases
   */
  public int inFlight() {
    return inFlight;
  }

  /**
   * Returns the expected latency as a peak EWMA: a moving average that jumps to a higher sample
   * immediately and decays slowly.
   *
   * <p>Without new calls, the value approaches the mean of all members. So a member that was slow
   * is tried again, and a new member does not look faster than all others.
   *
   * @return nanoseconds; 0 if no member has responded yet
   */
  public double latencyNanos() {
    long measured = latency;
    float usual = fleet.usualNanos();
    if (measured == 0) {
      return usual;
    }
    float kept = PackedEwma.remaining(PackedEwma.age(fleet.tick(), measured), fleet.latencyLife);
    return usual + kept * (PackedEwma.value(measured) - usual);
  }

  /**
   * {@return the share of calls that fail, from 0 to 1} Recent calls weigh more, and without calls
   * the share falls to 0.
   */
  public double failureShare() {
    long measured = failing;
    return measured == 0
        ? 0
        : PackedEwma.value(measured)
            * PackedEwma.remaining(PackedEwma.age(fleet.tick(), measured), fleet.failureLife);
  }

  /**
   * Stores what the endpoint reports about itself, for policies that use it, such as {@code
   * prequal}. A report is valid for a second.
   *
   * @param report the response to a probe, or a part of any response
   */
  public void report(LoadReport report) {
    reported = new TimestampedReport(report, inFlight, PackedEwma.tick(fleet.now()));
  }

  /**
   * Estimates the endpoint's in-flight calls from all clients: the number in its last report,
   * adjusted by the calls that this balancer has started and ended since.
   *
   * @return the number; -1 if there was no report in the last second
   */
  public int reportedInFlight() {
    TimestampedReport latest = reported;
    return latest == null || isOld(latest)
        ? -1
        : Math.max(inFlight, latest.report.inFlight() + inFlight - latest.own);
  }

  /**
   * Returns the expected duration of a new call: the latency in the endpoint's last report, scaled
   * by the calls that this balancer has started and ended since. If the report contains no latency,
   * the {@linkplain #latencyNanos() measured one} is used.
   *
   * @return nanoseconds; -1 if there was no report in the last second
   */
  public double reportedLatencyNanos() {
    TimestampedReport latest = reported;
    if (latest == null || isOld(latest)) {
      return -1;
    }
    double now = 1.0 + Math.max(0, latest.report.inFlight() + inFlight - latest.own);
    double known = latest.report.latencyNanos();
    return known == 0 ? latencyNanos() * now : known * now / (1.0 + latest.report.inFlight());
  }

  private boolean isOld(TimestampedReport report) {
    return PackedEwma.age(fleet.tick(), report.tick) > REPORT_LIFE;
  }

  /** {@return the state that results from all reasons} */
  public HealthState health() {
    int mask = reasons;
    if (HealthReason.DRAINED.isIn(mask)) {
      return HealthState.DRAINING;
    }
    return mask == 0 ? HealthState.HEALTHY : HealthState.UNHEALTHY;
  }

  /**
   * Returns whether a reason currently applies.
   *
   * @param reason the reason
   * @return true if it was raised and not cleared
   */
  public boolean has(HealthReason reason) {
    return reason.isIn(reasons);
  }

  /**
   * Returns the outcomes of all calls since the member was added.
   *
   * @return the totals, without cancelled calls
   */
  public CallTotals totals() {
    return new CallTotals(succeeded, failed, latencies);
  }

  /** Returns the totals without ignored failures. */
  CallTotals judged() {
    long all = failed;
    return new CallTotals(succeeded, all - pardonedFailures, latencies);
  }

  /**
   * Returns the number of calls that were abandoned by their callers.
   *
   * @return the number since the member was added
   */
  public long cancelled() {
    return cancelled;
  }

  /** Returns whether that changed anything. */
  boolean raise(HealthReason reason) {
    return !reason.isIn((int) REASONS.getAndBitwiseOr(this, reason.bit()));
  }

  /** Returns whether that changed anything. */
  boolean clear(HealthReason reason) {
    return reason.isIn((int) REASONS.getAndBitwiseAnd(this, ~reason.bit()));
  }

  void describe(Endpoint latest) {
    endpoint = latest;
  }

  ClusterContext fleet() {
    return fleet;
  }

  @Nullable CircuitBreaker breaker() {
    return breaker;
  }

  int consecutiveFailures() {
    return consecutiveFailures;
  }

  /** Ignores the outcomes of calls that began before now. */
  void ignoreCallsBefore(long nowNanos) {
    pardoned = nowNanos;
    consecutiveFailures = 0;
  }

  /** Starts with an empty record, and accepts one call at a time. */
  void beginTrial(long nowNanos) {
    ignoreCallsBefore(nowNanos);
    failing = 0;
    latency = 0;
    trial = 0;
    older = inFlight;
    trialCall = nowNanos;
    onTrial = true;
  }

  /**
   * Counts a call on trial as a success once it has been running for some time, and accepts the
   * next one. Without this, a WebSocket as the first call would keep the member out of service.
   */
  void acceptLongCall(long nowNanos, long longNanos) {
    int running = inFlight;
    if (running > older && nowNanos - trialCall >= longNanos) {
      older = running;
      trialCall = nowNanos;
      TRIAL.getAndAdd(this, 1);
    }
  }

  /** Returns whether no call on trial has begun for some time. */
  boolean isIdleOnTrial(long nowNanos, long idleNanos) {
    return nowNanos - trialCall >= idleNanos;
  }

  /**
   * Applies the predicates of the circuit breaker, if there is one, to the outcome of a call. An
   * expired time limit counts only once, however many calls it ends. Otherwise one late request
   * with many calls could eject every member and open every circuit.
   *
   * @param attempt returns the attempt that the call was part of; called only after a timeout
   */
  Outcome classify(
      Outcome outcome,
      @Nullable Object result,
      @Nullable Throwable failure,
      Supplier<@Nullable Attempt> attempt) {
    if (outcome == Outcome.TIMEOUT) {
      Attempt late = attempt.get();
      return late == null || late.claimTimeout(this) ? outcome : Outcome.NONE;
    }
    return breaker == null || outcome == Outcome.NONE
        ? outcome
        : breaker.outcomeOf(result, failure);
  }

  void endTrial() {
    onTrial = false;
  }

  /**
   * Returns whether the endpoint is on trial after an ejection. It then gets one call at a time
   * until some of them have succeeded.
   *
   * @return true until it is back in service or ejected again
   */
  public boolean isOnTrial() {
    return onTrial;
  }

  /** Returns the successes on trial; negative after a failure. */
  int trial() {
    return trial;
  }

  /**
   * Begins a call. The count is raised last, after everything that may reject or throw.
   *
   * @param urgent whether all other members have rejected; a trial is no reason to reject then
   * @return the permit for {@link #end}, or {@link #REJECTED}
   */
  long begin(long nowNanos, boolean urgent) {
    long permit = breaker == null ? FREE : breaker.tryAcquire();
    if (permit != REJECTED && !enter(nowNanos, urgent)) {
      if (breaker != null) {
        breaker.release(permit, nowNanos, Outcome.NONE);
      }
      return REJECTED;
    }
    return permit;
  }

  private boolean enter(long nowNanos, boolean urgent) {
    if (!onTrial || urgent) {
      IN_FLIGHT.getAndAdd(this, 1);
    } else {
      int now = inFlight;
      if (now > older || !IN_FLIGHT.compareAndSet(this, now, now + 1)) {
        return false;
      }
      trialCall = nowNanos;
    }
    // Draining raises the reason first and reads the count afterwards. Here it is the other way
    // round. So one of both sees the other, and a drained member gets no call.
    if (has(HealthReason.DRAINED)) {
      IN_FLIGHT.getAndAdd(this, -1);
      return false;
    }
    return true;
  }

  /**
   * Ends a call. The count is reduced first, before anything that may throw.
   *
   * @param toldNanos the latency; negative for the time since the beginning
   */
  void end(Outcome outcome, long startNanos, long toldNanos, long permit) {
    leave();
    judge(outcome, startNanos, toldNanos, permit);
  }

  /** Reduces the count of running calls. */
  void leave() {
    int left = (int) IN_FLIGHT.getAndAdd(this, -1) - 1;
    if (onTrial && left < older) {
      older = left;
    }
  }

  /** Learns from the outcome of a call; the arguments are those of {@link #end}. */
  void judge(Outcome outcome, long startNanos, long toldNanos, long permit) {
    long now = fleet.now();
    long latencyNanos = toldNanos < 0 ? Math.max(0, now - startNanos) : toldNanos;
    boolean counts = startNanos - pardoned >= 0;
    count(outcome, latencyNanos, counts);
    if (counts) {
      learn(outcome, latencyNanos, PackedEwma.tick(now));
    }
    if (breaker != null) {
      breaker.release(permit, now - latencyNanos, outcome);
    }
    if (onTrial || (outcome.isFailure() && fleet.isAlarm(consecutiveFailures))) {
      fleet.judge(this, now);
    }
  }

  private void count(Outcome outcome, long latencyNanos, boolean counts) {
    switch (outcome) {
      case SUCCESS -> {
        SUCCEEDED.getAndAdd(this, 1L);
        LATENCIES.getAndAdd(this, latencyNanos);
      }
      case FAILURE, TIMEOUT -> {
        if (!counts) {
          PARDONED_FAILURES.getAndAdd(this, 1L);
        }
        FAILED.getAndAdd(this, 1L);
      }
      case NONE -> CANCELLED.getAndAdd(this, 1L);
    }
  }

  private void learn(Outcome outcome, long latencyNanos, int tick) {
    learnLatency(outcome, latencyNanos, tick);
    if (outcome == Outcome.SUCCESS) {
      if (consecutiveFailures != 0) {
        consecutiveFailures = 0;
      }
      learnOutcome(0, tick);
      if (onTrial) {
        TRIAL.getAndAdd(this, 1);
      }
    } else if (outcome.isFailure()) {
      FAILURES_IN_ROW.getAndAdd(this, 1);
      learnOutcome(1, tick);
      if (onTrial) {
        trial = FAILED_ON_TRIAL;
      }
    }
  }

  /**
   * A longer latency applies immediately. That of a failed call is only used if it exceeds the mean
   * of all members: a member that fails fast is not fast.
   */
  private void learnLatency(Outcome outcome, long latencyNanos, int now) {
    float usual = fleet.usualNanos();
    while (true) {
      long before = latency;
      float known = PackedEwma.value(before);
      int age = PackedEwma.age(now, before);
      float next;
      if (latencyNanos > known && (outcome == Outcome.SUCCESS || latencyNanos > usual)) {
        next = latencyNanos;
      } else if (outcome == Outcome.SUCCESS && age > 0) {
        float kept = PackedEwma.remaining(age, fleet.latencyLife);
        next = kept * known + (1 - kept) * latencyNanos;
      } else {
        return;
      }
      if (LATENCY.weakCompareAndSet(this, before, PackedEwma.pack(next, now))) {
        fleet.observe(next, now);
        return;
      }
    }
  }

  private void learnOutcome(float failed, int now) {
    while (true) {
      long before = failing;
      if (before == 0 && failed == 0) {
        return;
      }
      float kept = PackedEwma.remaining(PackedEwma.age(now, before), fleet.failureLife);
      float next = (1 - OUTCOME) * kept * PackedEwma.value(before) + OUTCOME * failed;
      long after = next < NEGLIGIBLE ? 0 : PackedEwma.pack(next, now);
      if (FAILING.weakCompareAndSet(this, before, after)) {
        return;
      }
    }
  }

  @Override
  public String toString() {
    return endpoint.id() + " " + health() + ", " + inFlight + " in flight";
  }
}
