package io.ashlar.resilience.limiter;

import io.ashlar.resilience.concurrent.Waits;

/**
 * A token bucket or leaky bucket that is combined with other limits. It uses the arithmetic of
 * {@link Bucket}, but updates its debt on each access, so long idle periods cannot cause a
 * wraparound.
 */
final class BucketCounter extends PermitCounter {
  private final BucketParameters terms;
  private final EmissionInterval spacing;

  /** Units; negative after a silence, which only callers that woke up late can use. */
  private long debt;

  private long asOf;

  BucketCounter(BucketParameters terms, long nowNanos) {
    this.terms = terms;
    this.spacing = terms.spacing();
    this.asOf = nowNanos;
  }

  /** Converts the debt of another bucket exactly, so that a partly refilled permit is not lost. */
  void inheritDebt(BucketCounter old, long nowNanos) {
    debt = old.terms.debtFor(terms, old.debt(0, nowNanos));
  }

  private long debt(long lateNanos, long nowNanos) {
    debt = Math.max(debt - spacing.toUnits(nowNanos - asOf), -EmissionInterval.MAX_UNITS);
    asOf = nowNanos;
    return Math.max(debt, -spacing.toUnits(lateNanos));
  }

  @Override
  long waitFor(long ahead, long permits, long lateNanos, long nowNanos) {
    if (permits > terms.most()) {
      return Waits.NEVER;
    }
    long cost = terms.cost(permits);
    long end = debt(lateNanos, nowNanos) + terms.countable(ahead) + cost;
    long allowance = terms.allowance(cost);
    return end > allowance ? spacing.toNanos(end - allowance) : 0;
  }

  @Override
  void charge(long permits, long lateNanos, long nowNanos) {
    debt = debt(lateNanos, nowNanos) + terms.cost(permits);
  }

  @Override
  void refund(long permits, long nowNanos) {
    long taken = debt(0, nowNanos);
    debt = permits > taken / spacing.units() ? Math.min(debt, 0) : taken - terms.cost(permits);
  }

  @Override
  long used(long nowNanos) {
    return -Math.floorDiv(-debt(0, nowNanos), spacing.units());
  }

  @Override
  boolean isFull(long ahead, long nowNanos) {
    return terms.limit().isLeakyBucket()
        && debt(0, nowNanos) + terms.countable(ahead) > terms.limit().size() * spacing.units();
  }

  @Override
  void setLimit(long permits) {
    // Only for the same limit: the units of the debt are those of its rate.
  }
}
