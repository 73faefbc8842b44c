package io.ashlar.resilience.limiter;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A limit that several callers share by weight. Each gets what it requests; if that is more than
 * there is, callers that request more than their part get their part.
 *
 * <pre>{@code
 * FairLimiter api = FairLimiter.builder(Limit.tokenBucket(Rate.perSecond(1_000), 200)).build();
 * RateLimiter gold = api.share("gold", 3, 60);
 * RateLimiter free = api.share("free", 1, 20);
 * }</pre>
 *
 * <p>Without shares, the caller that requests most often gets most of a common limit. Here, permits
 * are handed out in turn, see {@code DeficitRoundRobin}.
 *
 * <ul>
 *   <li><b>Fair</b>: shares that always want more get permits in proportion to their weights.
 *   <li><b>Work-conserving</b>: the others get what a share does not use, by their weights.
 *   <li><b>Bounded</b>: all shares together get at most {@code burst + rate * W} permits in any
 *       time W, and each gets at most its own burst at once.
 * </ul>
 *
 * <p>A share is a limiter like any other. It may have limits of its own and children, which are
 * charged together with it. A reported wait is exact unless another share becomes active.
 *
 * <p>Thread-safe, by one lock. A grant takes constant time on average; a rejection looks at all
 * shares that are not full.
 */
public final class FairLimiter {
  /** The largest burst, so that products fit into a long. */
  static final long MAX_BURST = 1L << 40;

  private static final int MAX_WEIGHT = 1_000_000;

  private final String name;
  private final Gate gate;
  private final DeficitRoundRobin round;

  /** Guarded by the gate's lock, like the round. */
  private Limit limit;

  private final long burst;
  private final @Nullable Duration maxWait;

  FairLimiter(String name, Limit limit, Waiting waiting, @Nullable Duration maxWait) {
    this.name = name;
    this.limit = limit;
    this.burst = limit.size();
    this.maxWait = maxWait;
    this.gate = new Gate(waiting);
    this.round = new DeficitRoundRobin(burst, Spacing.of(limit.rate(), burst), gate.latest);
  }

  /**
   * {@return a builder}
   *
   * @param limit a {@link Limit#tokenBucket} for all shares together
   */
  public static FairLimiterBuilder builder(Limit limit) {
    return new FairLimiterBuilder(Objects.requireNonNull(limit, "limit"));
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /**
   * Adds a share. It starts with as much of its burst as no other share has had yet.
   *
   * @param name any text that is not blank
   * @param weight its part in relation to other shares, from 1 to 1,000,000
   * @param burst the number of permits that it can save up, at least 1; the bursts of all shares
   *     together are at most that of the limiter
   * @param limits limits of the share itself
   * @return a new limiter
   * @throws IllegalArgumentException if a number is out of range
   */
  public HierarchicalLimiter share(String name, int weight, long burst, Limit... limits) {
    String checked = RateLimiterBuilder.checkName(name);
    if (weight < 1 || weight > MAX_WEIGHT) {
      throw new IllegalArgumentException("weight=" + weight + ", must be from 1 to " + MAX_WEIGHT);
    }
    long nowNanos = gate.waiting.ticker().getAsLong();
    gate.lock.lock();
    try {
      if (burst < 1 || burst > round.poolSize()) {
        throw new IllegalArgumentException(
            "burst=" + burst + ", must be from 1 to what is left: " + round.poolSize());
      }
      gate.advance(nowNanos);
      round.flow(gate.latest);
      Share share = new Share(round, weight, burst);
      HierarchicalLimiter limiter =
          new HierarchicalLimiter(checked, gate, null, share, List.of(limits), maxWait);
      round.add(share);
      return limiter;
    } finally {
      gate.lock.unlock();
    }
  }

  /**
   * Removes a share. It and its children grant nothing any more, and the other shares get its part.
   *
   * @param share a share of this limiter
   * @return whether it was one
   */
  public boolean remove(HierarchicalLimiter share) {
    Share part = share.ownShare();
    gate.lock.lock();
    try {
      if (part == null || part.removed() || part.round != round) {
        return false;
      }
      round.flow(gate.latest);
      round.remove(part);
    } finally {
      gate.lock.unlock();
    }
    share.serve();
    return true;
  }

  /**
   * Changes the rate. Permits that shares have already stay theirs. Callers that wait notice the
   * new rate when their wait ends.
   *
   * @param limit a {@link Limit#tokenBucket} with the same burst
   * @throws IllegalArgumentException if it is another kind of limit, has another burst, or cannot
   *     be counted; nothing is changed then
   */
  public void setLimit(Limit limit) {
    Objects.requireNonNull(limit, "limit");
    if (limit.burstFor("fair limiter " + name) != burst) {
      throw new IllegalArgumentException("limit=" + limit + ", must have burst=" + burst);
    }
    Spacing fresh = Spacing.of(limit.rate(), burst);
    long nowNanos = gate.waiting.ticker().getAsLong();
    gate.lock.lock();
    try {
      gate.advance(nowNanos);
      round.setSpacing(fresh, gate.latest);
      this.limit = limit;
    } finally {
      gate.lock.unlock();
    }
  }

  @Override
  public String toString() {
    gate.lock.lock();
    try {
      return "FairLimiter[name=" + name + ", limit=" + limit + "]";
    } finally {
      gate.lock.unlock();
    }
  }
}
