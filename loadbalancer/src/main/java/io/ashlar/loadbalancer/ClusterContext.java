package io.ashlar.loadbalancer;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The state that the members of one balancer share: the ticker, their mean latency, and what they
 * need to compare their errors.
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

  private final HealthEvaluator healthEvaluator;

  /** When the next evaluation of all members is due. Written under the balancer's lock. */
  private volatile long due;

  /** The latest time that was read. Written by every thread that reads a later one. */
  private volatile int tick;

  /** The members' mean latency, see {@link PackedEwma}. Written by compare-and-set, once a tick. */
  private volatile long usual;

  /** Written under the balancer's lock. */
  private volatile PeerGroup peers = PeerGroup.EMPTY;

  /**
   * Counts calls only while a penalty waits for them, so that healthy traffic does not contend
   * here.
   */
  private final AtomicLong calls = new AtomicLong();

  private final AtomicLong lastCallToCount = new AtomicLong();

  ClusterContext(LongSupplier ticker, long latencyLifeNanos, HealthEvaluator healthEvaluator) {
    this.ticker = ticker;
    this.healthEvaluator = healthEvaluator;
    this.latencyLife = PackedEwma.ticks(latencyLifeNanos);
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

  void reviewEjections(long now) {
    healthEvaluator.reviewEjections(now);
  }

  PeerGroup peers() {
    return peers;
  }

  void setPeers(PeerGroup peers) {
    this.peers = peers;
  }

  /** Returns the number of counted calls, which is the clock of an {@link ErrorPenalty}. */
  long calls() {
    return calls.get();
  }

  /** Makes sure that this many more calls are counted, and returns the number after them. */
  long countNextCalls(long count) {
    long end = calls.get() + count;
    lastCallToCount.accumulateAndGet(end, Math::max);
    return end;
  }

  void countCall() {
    if (calls.get() < lastCallToCount.get()) {
      calls.incrementAndGet();
    }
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
