package io.ashlar.resilience.breaker;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The half-open state: a number of slots, each of which gets the outcome of one probe.
 *
 * <p>A slot is free, leased, or decided, and changes by one compare-and-set:
 *
 * <pre>
 *   free -> leased      a call is admitted; the lease names its permit and its deadline
 *   leased -> free      the call has no outcome: it was ignored or never made
 *   leased -> decided   the call was reported, or its lease has expired: a failure
 * </pre>
 *
 * <p>So there are never more running probes than slots, an outcome ends only the lease that it
 * names, and a caller that crashes blocks a slot no longer than its lease. Outcomes are counted by
 * reading all slots, so there is no counter that could disagree with them.
 */
final class HalfOpenPhase extends Phase {
  /** The state of a slot whose probe is running. */
  private record Lease(long permit, long deadline) {}

  /** The state of a slot whose probe has an outcome. */
  private record Decided(int outcome) {}

  /** The result of the probes so far. */
  enum ProbeResult {
    UNDECIDED,
    HEALTHY,
    FAILED
  }

  /** Each slot holds null if it is free, and otherwise a {@link Lease} or a {@link Decided}. */
  private final AtomicReferenceArray<@Nullable Object> slots;

  private final long leaseNanos;
  private final AtomicInteger stamps = new AtomicInteger();

  HalfOpenPhase(
      CircuitBreakerBuilder.Options options,
      int number,
      int openings,
      long since,
      long leaseNanos) {
    super(options, CircuitState.HALF_OPEN, number, openings, since);
    this.slots = new AtomicReferenceArray<>(options.probes());
    this.leaseNanos = leaseNanos;
  }

  /**
   * Leases a free slot, and returns the probe's permit. Returns {@link PermitEncoding#NONE} if no
   * slot is free.
   */
  long tryLease(long nowNanos) {
    for (int slot = 0; slot < slots.length(); slot++) {
      if (slots.get(slot) == null) {
        long probe = PermitEncoding.ofProbe(permit, slot, stamps.getAndIncrement());
        if (slots.compareAndSet(slot, null, new Lease(probe, nowNanos + leaseNanos))) {
          return probe;
        }
      }
    }
    return PermitEncoding.NONE;
  }

  /** Ends a lease with an outcome; false if it had ended already. */
  boolean report(long probe, int outcome) {
    return end(probe, new Decided(outcome));
  }

  /** Gives a probe back unused; false if its lease had ended already. */
  boolean release(long probe) {
    return end(probe, null);
  }

  private boolean end(long probe, @Nullable Object content) {
    int slot = PermitEncoding.slot(probe);
    return slot < slots.length()
        && slots.get(slot) instanceof Lease lease
        && lease.permit == probe
        && slots.compareAndSet(slot, lease, content);
  }

  /** Ends the expired leases, and returns their number. */
  int expire(long nowNanos) {
    int expired = 0;
    for (int slot = 0; slot < slots.length(); slot++) {
      if (slots.get(slot) instanceof Lease lease
          && nowNanos - lease.deadline >= 0
          && slots.compareAndSet(slot, lease, new Decided(CallWindow.FAILED))) {
        expired++;
      }
    }
    return expired;
  }

  /**
   * Returns the nanoseconds until the next lease expires, or 0 if a slot is free or no slot is
   * leased.
   */
  long leftNanos(long nowNanos) {
    long minLeftNanos = Long.MAX_VALUE;
    for (int slot = 0; slot < slots.length(); slot++) {
      Object content = slots.get(slot);
      if (content == null) {
        return 0;
      }
      if (content instanceof Lease lease) {
        minLeftNanos = Math.min(minLeftNanos, Math.max(lease.deadline - nowNanos, 0));
      }
    }
    return minLeftNanos == Long.MAX_VALUE ? 0 : minLeftNanos;
  }

  int leased() {
    int leased = 0;
    for (int slot = 0; slot < slots.length(); slot++) {
      if (slots.get(slot) instanceof Lease) {
        leased++;
      }
    }
    return leased;
  }

  /**
   * Returns the result of probing, which is decided as soon as the outstanding probes cannot change
   * it.
   */
  ProbeResult verdict(Thresholds thresholds) {
    int probeCount = slots.length();
    int undecided = 0;
    int failed = 0;
    int slow = 0;
    for (int slot = 0; slot < probeCount; slot++) {
      if (slots.get(slot) instanceof Decided decided) {
        failed += decided.outcome & CallWindow.FAILED;
        slow += (decided.outcome & CallWindow.SLOW) / CallWindow.SLOW;
      } else {
        undecided++;
      }
    }
    if (thresholds.areReached(probeCount, failed, slow)) {
      return ProbeResult.FAILED;
    }
    return thresholds.areReached(probeCount, failed + undecided, slow + undecided)
        ? ProbeResult.UNDECIDED
        : ProbeResult.HEALTHY;
  }
}
