package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;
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

  /**
   * The permit of a call that no circuit breaker counts. It cannot be mistaken for a breaker's
   * permit, because those are always odd.
   */
  private static final long UNCOUNTED = 2;

  private static final VarHandle IN_FLIGHT;
  private static final VarHandle LATENCY;
  private static final VarHandle REASONS;
  private static final VarHandle SUCCEEDED;
  private static final VarHandle FAILED;
  private static final VarHandle ERROR_REPLIES;
  private static final VarHandle CANCELLED;
  private static final VarHandle LATENCIES;

  /** The factor by which one call can raise the expected latency. */
  private static final float MAX_LATENCY_GROWTH = 2;

  /** How long a report is valid, in ticks: about a second. */
  private static final int REPORT_TTL_TICKS = PackedEwma.tick(1_000_000_000);

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      IN_FLIGHT = lookup.findVarHandle(Member.class, "inFlight", int.class);
      LATENCY = lookup.findVarHandle(Member.class, "latency", long.class);
      REASONS = lookup.findVarHandle(Member.class, "reasons", int.class);
      SUCCEEDED = lookup.findVarHandle(Member.class, "succeeded", long.class);
      FAILED = lookup.findVarHandle(Member.class, "failed", long.class);
      ERROR_REPLIES = lookup.findVarHandle(Member.class, "errorReplies", long.class);
      CANCELLED = lookup.findVarHandle(Member.class, "cancelled", long.class);
      LATENCIES = lookup.findVarHandle(Member.class, "latencies", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /**
   * A report of the endpoint about itself.
   *
   * @param localInFlight the number of this balancer's calls in flight when the report arrived
   * @param tick when the report arrived
   */
  private record TimestampedReport(LoadReport report, int localInFlight, int tick) {}

  private final ClusterContext clusterContext;
  private final @Nullable CircuitBreaker breaker;
  private final OutlierDetector outlierDetector;

  /** Whether the policy has picked this member for a call whose lease is still to be taken. */
  private final AtomicBoolean isPicked = new AtomicBoolean();

  /** Replaced under the balancer's lock, never with an endpoint on another server. */
  private volatile Endpoint endpoint;

  /** Raised when a lease begins, lowered when it is closed. */
  private volatile int inFlight;

  /** The peak-sensitive mean of latencies, see {@link PackedEwma}. Changed by compare-and-set. */
  private volatile long latency;

  // Totals, which only grow.
  private volatile long succeeded;
  private volatile long failed;
  private volatile long errorReplies;
  private volatile long cancelled;
  private volatile long latencies;

  /** The bits of the current {@link HealthReason}s, changed atomically. */
  private volatile int reasons;

  /** The latest report. */
  private volatile @Nullable TimestampedReport reported;

  Member(Endpoint endpoint, ClusterContext clusterContext, @Nullable CircuitBreaker breaker) {
    this.endpoint = endpoint;
    this.clusterContext = clusterContext;
    this.breaker = breaker;
    this.outlierDetector = new OutlierDetector(this, clusterContext);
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
   * Returns the expected latency as a peak EWMA: a moving average that rises quickly and decays
   * slowly. It jumps to a higher sample immediately, but one sample can at most double it, or the
   * mean of all members if that is higher.
   *
   * <p>Without new calls, the value approaches the mean of all members. So a member that was slow
   * is tried again, and a new member does not look faster than all others.
   *
   * @return nanoseconds; 0 if no member has responded yet
   */
  public double latencyNanos() {
    long measured = latency;
    float clusterMean = clusterContext.meanLatencyNanos();
    if (measured == 0) {
      return clusterMean;
    }
    float retention =
        PackedEwma.remaining(
            PackedEwma.age(clusterContext.tick(), measured), clusterContext.latencyDecayTicks);
    return clusterMean + retention * (PackedEwma.value(measured) - clusterMean);
  }

  /**
   * Returns the factor by which a policy should multiply this member's cost, so that quick errors
   * do not attract calls. It is large while the member returns clearly more error replies and
   * failures than its peers, except for an occasional call that tests whether it has recovered.
   *
   * @return from 1 to a million
   */
  public double errorPenalty() {
    return outlierDetector.costFactor();
  }

  /**
   * {@return whether the member probably returns more errors than its peers} Its latency and load
   * may then be low only because its expensive calls fail, so a policy should not give it more than
   * its share.
   */
  public boolean hasExcessErrors() {
    return outlierDetector.hasExcessErrors();
  }

  /**
   * Stores what the endpoint reports about itself, for policies that use it, such as {@code
   * prequal}. A report is valid for a second.
   *
   * @param report the response to a probe, or a part of any response
   */
  public void report(LoadReport report) {
    reported = new TimestampedReport(report, inFlight, PackedEwma.tick(clusterContext.now()));
  }

  /**
   * Estimates the endpoint's in-flight calls from all clients: the number in its last report,
   * adjusted by the calls that this balancer has started and ended since.
   *
   * @return the number; -1 if there was no report in the last second
   */
  public int reportedInFlight() {
    TimestampedReport latest = reported;
    return latest == null || hasExpired(latest)
        ? -1
        : Math.max(inFlight, latest.report.inFlight() + inFlight - latest.localInFlight);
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
    if (latest == null || hasExpired(latest)) {
      return -1;
    }
    double load = 1.0 + Math.max(0, latest.report.inFlight() + inFlight - latest.localInFlight);
    double reportedNanos = latest.report.latencyNanos();
    return reportedNanos == 0
        ? latencyNanos() * load
        : reportedNanos * load / (1.0 + latest.report.inFlight());
  }

  private boolean hasExpired(TimestampedReport report) {
    return PackedEwma.age(clusterContext.tick(), report.tick) > REPORT_TTL_TICKS;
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
    return new CallTotals(succeeded, failed, latencies, errorReplies);
  }

  /**
   * Returns the number of calls that were abandoned by their callers.
   *
   * @return the number since the member was added
   */
  public long cancelled() {
    return cancelled;
  }

  /** Sets a health reason, and returns true unless it was already set. */
  boolean raise(HealthReason reason) {
    return !reason.isIn((int) REASONS.getAndBitwiseOr(this, reason.bit()));
  }

  /** Clears a health reason, and returns whether it was set. */
  boolean clear(HealthReason reason) {
    return reason.isIn((int) REASONS.getAndBitwiseAnd(this, ~reason.bit()));
  }

  void setEndpoint(Endpoint latest) {
    endpoint = latest;
  }

  ClusterContext clusterContext() {
    return clusterContext;
  }

  @Nullable CircuitBreaker breaker() {
    return breaker;
  }

  OutlierDetector outlierDetector() {
    return outlierDetector;
  }

  void markPicked() {
    isPicked.set(true);
  }

  /**
   * Returns the origin of a call that requests this member by id, and clears the mark that a
   * preceding pick has left.
   */
  CallOrigin takeOrigin() {
    return isPicked.getAndSet(false) ? CallOrigin.CHOSEN : CallOrigin.PINNED;
  }

  /** Returns the outcome of a call, by the predicates of the circuit breaker if there is one. */
  Outcome classify(@Nullable Object result, @Nullable Throwable failure) {
    if (breaker != null) {
      return breaker.outcomeOf(result, failure);
    }
    return failure == null ? Outcome.SUCCESS : Outcome.of(failure);
  }

  /** Returns whether the member may get calls at all, whatever its health. */
  boolean mayServe() {
    return endpoint.weight() > 0 && !has(HealthReason.DRAINED);
  }

  boolean isHealthy() {
    return endpoint.weight() > 0 && reasons == 0;
  }

  /**
   * Returns whether the member is ejected (kept from calls because its circuit is open), and is
   * otherwise healthy.
   */
  boolean isOnlyEjected() {
    return endpoint.weight() > 0 && reasons == HealthReason.EJECTED.bit();
  }

  /** Returns whether the circuit would admit a call now, without taking a permit. */
  boolean wouldAdmit() {
    return breaker == null || breaker.retryAfterNanos() == 0;
  }

  /**
   * Begins a call.
   *
   * @param ignoresCircuit whether no other member can take the call; the circuit is then ignored
   * @return the permit for {@link #recordOutcome}, or {@link #REJECTED}
   */
  long begin(long nowNanos, boolean ignoresCircuit) {
    long permit = breaker == null ? UNCOUNTED : breaker.tryAcquire();
    if (permit == REJECTED && !ignoresCircuit) {
      return REJECTED;
    }
    // A draining thread sets DRAINED first and then reads the in-flight count. This thread
    // increments the count first and then reads DRAINED. At least one of them therefore sees the
    // write of the other, so a drained member gets no new call.
    IN_FLIGHT.getAndAdd(this, 1);
    if (!has(HealthReason.DRAINED)) {
      return permit == REJECTED ? UNCOUNTED : permit;
    }
    endInFlight();
    if (breaker != null && permit != REJECTED) {
      breaker.release(permit, nowNanos, Outcome.NONE);
    }
    return REJECTED;
  }

  /** Reduces the count of running calls. */
  void endInFlight() {
    IN_FLIGHT.getAndAdd(this, -1);
  }

  /**
   * Learns from the outcome of a call.
   *
   * @param isErrorReply whether the endpoint has responded with an error that is not a failure
   * @param reportedNanos the latency that the caller reported, or a negative number to measure it
   *     from {@code startNanos}
   */
  void recordOutcome(
      Lease lease, Outcome outcome, boolean isErrorReply, long startNanos, long reportedNanos) {
    long now = clusterContext.now();
    int tick = PackedEwma.tick(now);
    long latencyNanos = reportedNanos < 0 ? Math.max(0, now - startNanos) : reportedNanos;
    if (isErrorReply) {
      ERROR_REPLIES.getAndAdd(this, 1L);
      learnLatencyOfErrorReply(latencyNanos, tick);
    } else {
      count(outcome, latencyNanos);
      learnLatency(outcome, latencyNanos, tick);
    }
    boolean hasRecovered = outcome == Outcome.SUCCESS && outlierDetector.hasJustFailed();
    // Skip calls that were in flight when the member was ejected. Failures tend to end first,
    // so the remaining calls would make the member look healthier than it is.
    if (!has(HealthReason.EJECTED) || lease.permit() == UNCOUNTED) {
      outlierDetector.record(outcome, isErrorReply, lease.origin(), tick);
    }
    if (breaker == null || lease.permit() == UNCOUNTED) {
      return;
    }
    boolean isExcused = outcome.isFailure() && outlierDetector.excusesFailure();
    breaker.release(lease.permit(), now - latencyNanos, isExcused ? Outcome.NONE : outcome);
    if (breaker.state() == CircuitState.OPEN && !has(HealthReason.EJECTED)) {
      clusterContext.evaluate(this, now);
    } else if (hasRecovered) {
      clusterContext.reviewEjections(now);
    }
  }

  private void count(Outcome outcome, long latencyNanos) {
    switch (outcome) {
      case SUCCESS -> {
        SUCCEEDED.getAndAdd(this, 1L);
        LATENCIES.getAndAdd(this, latencyNanos);
      }
      case FAILURE, TIMEOUT -> FAILED.getAndAdd(this, 1L);
      case NONE -> CANCELLED.getAndAdd(this, 1L);
    }
  }

  /**
   * Updates the peak EWMA. A higher latency applies immediately. The latency of a failed call is
   * used only if it exceeds the mean of all members, so that quick failures do not attract calls.
   */
  private void learnLatency(Outcome outcome, long latencyNanos, int tick) {
    float clusterMean = clusterContext.meanLatencyNanos();
    while (true) {
      long before = latency;
      float estimate = PackedEwma.value(before);
      int age = PackedEwma.age(tick, before);
      float next;
      if (latencyNanos > estimate && (outcome == Outcome.SUCCESS || latencyNanos > clusterMean)) {
        next = limitGrowth((float) latencyNanos, Math.max(estimate, clusterMean));
      } else if (outcome == Outcome.SUCCESS && age > 0) {
        float retention = PackedEwma.remaining(age, clusterContext.latencyDecayTicks);
        next = retention * estimate + (1 - retention) * latencyNanos;
      } else {
        return;
      }
      if (LATENCY.weakCompareAndSet(this, before, PackedEwma.pack(next, tick))) {
        clusterContext.observe(next, tick);
        return;
      }
    }
  }

  /** An error reply can show that a member is slow, but never that it is fast. */
  private void learnLatencyOfErrorReply(long latencyNanos, int tick) {
    long before = latency;
    float expected = (float) latencyNanos();
    if (expected == 0) {
      return; // The first latency would become the mean of all members.
    }
    if (latencyNanos > expected) {
      float next = limitGrowth((float) latencyNanos, Math.max(PackedEwma.value(before), expected));
      LATENCY.compareAndSet(this, before, PackedEwma.pack(next, tick));
    }
    // Every reply counts towards the mean. If only slow ones did, a slow member would look normal.
    clusterContext.observe(
        before == 0 ? expected : Math.min(expected, PackedEwma.value(before)), tick);
  }

  /**
   * Caps a latency sample at {@link #MAX_LATENCY_GROWTH} times the base. Without the cap, a single
   * long poll would raise the estimate for many seconds. A member that has really become slow still
   * shows its full latency after a few calls.
   *
   * @param baseNanos the latency so far, or the mean of all members if that is higher; 0 if no
   *     latency is known yet
   */
  private static float limitGrowth(float latencyNanos, float baseNanos) {
    return baseNanos == 0 ? latencyNanos : Math.min(latencyNanos, MAX_LATENCY_GROWTH * baseNanos);
  }

  @Override
  public String toString() {
    return endpoint.id() + " " + health() + ", " + inFlight + " in flight";
  }
}
