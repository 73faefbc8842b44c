package io.ashlar.loadbalancer;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The state that the members of one balancer share: the ticker, their mean latency, and what they
 * need to compare their errors.
 *
 * <p>Reading the clock costs as much as picking an endpoint. Only the calls whose latency is
 * measured therefore read it. They store the time here as a <i>tick</i>, which is precise to about
 * a millisecond, and the other readers use that. Thread-safe.
 */
final class ClusterContext {
  private static final VarHandle MEAN_LATENCY;

  static {
    try {
      MEAN_LATENCY =
          MethodHandles.lookup().findVarHandle(ClusterContext.class, "meanLatency", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  final LongSupplier ticker;

  /** How quickly an old latency loses its weight in the moving average, in ticks. */
  final float latencyDecayTicks;

  private final HealthEvaluator healthEvaluator;

  /** When the next evaluation of all members is due. Written under the balancer's lock. */
  private volatile long nextEvaluationNanos;

  /** The latest time that was read. Written by every thread that reads a later one. */
  private volatile int tick;

  /** The members' mean latency, see {@link PackedEwma}. Written by compare-and-set, once a tick. */
  private volatile long meanLatency;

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
    this.latencyDecayTicks = PackedEwma.ticks(latencyLifeNanos);
    this.nextEvaluationNanos = ticker.getAsLong();
    this.tick = PackedEwma.tick(nextEvaluationNanos);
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
      if (now - nextEvaluationNanos >= 0) {
        healthEvaluator.evaluateAll(now);
      }
    }
    return now;
  }

  void setNextEvaluation(long nanos) {
    nextEvaluationNanos = nanos;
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
  float meanLatencyNanos() {
    return PackedEwma.value(meanLatency);
  }

  /** Adds a latency to the mean. Only the first one of each tick counts. */
  void observe(float latencyNanos, int now) {
    long before = meanLatency;
    int age = PackedEwma.age(now, before);
    if (before == 0) {
      MEAN_LATENCY.compareAndSet(this, before, PackedEwma.pack(latencyNanos, now));
    } else if (age > 0) {
      float kept = PackedEwma.remaining(age, latencyDecayTicks);
      float mean = kept * PackedEwma.value(before) + (1 - kept) * latencyNanos;
      MEAN_LATENCY.compareAndSet(this, before, PackedEwma.pack(mean, now));
    }
  }
}
