package io.ashlar.loadbalancer;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.LongSupplier;

/**
 * The state that the members of one balancer share: the ticker and their mean latency.
 *
 * <p>Reading a clock costs as much as a pick. So only calls that are measured read it, and store
 * the time here for readers that need no more than a millisecond of precision. Thread-safe.
 */
final class ClusterContext {
  private static final VarHandle USUAL;

  static {
    try {
      USUAL = MethodHandles.lookup().findVarHandle(ClusterContext.class, "usual", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  final LongSupplier ticker;

  /** How long a latency is remembered, in ticks. */
  final float latencyLife;

  /** How long a failure is remembered, in ticks. */
  final float failureLife;

  private final HealthEvaluator healthEvaluator;

  /** When the next evaluation of all members is due. Written under the balancer's lock. */
  private volatile long due;

  /** The latest time that was read. Written by every thread that reads a later one. */
  private volatile int tick;

  /** The members' mean latency, see {@link PackedEwma}. Written by compare-and-set, once a tick. */
  private volatile long usual;

  ClusterContext(
      LongSupplier ticker,
      long latencyLifeNanos,
      long failureLifeNanos,
      HealthEvaluator healthEvaluator) {
    this.ticker = ticker;

    this.healthEvaluator = healthEvaluator;
    this.latencyLife = PackedEwma.ticks(latencyLifeNanos);
    this.failureLife = PackedEwma.ticks(failureLifeNanos);
    this.due = ticker.getAsLong();
    this.tick = PackedEwma.tick(due);
  }

  /**
   * Returns the time. Every 100 ms, the calling thread also evaluates the health of all members. So
   * a balancer needs no thread of its own, and an unused one does nothing.
   */
  long now() {
    long now = ticker.getAsLong();
    int next = PackedEwma.tick(now);
    if (next != tick) {
      tick = next;
      if (now - due >= 0) {
        healthEvaluator.evaluateAll(now);
      }
    }
    return now;
  }

  void setNextEvaluation(long nanos) {
    due = nanos;
  }

  void evaluate(Member member, long now) {
    healthEvaluator.evaluate(member, now);
  }

  /** Returns the time of the latest {@link #now()}. */
  int tick() {
    return tick;
  }

  /** Returns the mean latency in nanoseconds; 0 before the first call has ended. */
  float usualNanos() {
    return PackedEwma.value(usual);
  }

  void observe(float latencyNanos, int now) {
    long before = usual;
    int age = PackedEwma.age(now, before);
    if (before == 0) {
      USUAL.compareAndSet(this, before, PackedEwma.pack(latencyNanos, now));
    } else if (age > 0) {
      float kept = PackedEwma.remaining(age, latencyLife);
      float mean = kept * PackedEwma.value(before) + (1 - kept) * latencyNanos;
      USUAL.compareAndSet(this, before, PackedEwma.pack(mean, now));
    }
  }
}
