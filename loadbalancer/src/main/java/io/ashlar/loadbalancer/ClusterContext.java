package io.ashlar.loadbalancer;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The state that the members of one balancer share: the ticker, their mean latency, and what they
 * need to compare their errors.
 *
 * <p>Reading the clock costs as much as picking an endpoint, so the clock is read mainly to measure
 * the latency of calls. Each reading is stored here as a <i>tick</i>, a coarse time in units of
 * about a millisecond (see {@link PackedEwma#tick}). Code that needs only an approximate time uses
 * the stored tick. Thread-safe.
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
   * The number of calls that the policy has routed while some {@link ErrorPenalty} was waiting for
   * its pause to end. Other calls are not counted, so that healthy traffic does not contend on this
   * counter.
   */
  private final AtomicLong calls = new AtomicLong();

  /** The value of {@link #calls} at which counting stops, because the last pause ends there. */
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

  /**
   * Ensures that the next {@code count} calls are counted, and returns the value that {@link
   * #calls()} will have after them.
   */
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
  void observe(float latencyNanos, int nowTick) {
    long before = meanLatency;
    int age = PackedEwma.age(nowTick, before);
    if (before == 0) {
      MEAN_LATENCY.compareAndSet(this, before, PackedEwma.pack(latencyNanos, nowTick));
    } else if (age > 0) {
      float retention = PackedEwma.remaining(age, latencyDecayTicks);
      float mean = retention * PackedEwma.value(before) + (1 - retention) * latencyNanos;
      MEAN_LATENCY.compareAndSet(this, before, PackedEwma.pack(mean, nowTick));
    }
  }
}
