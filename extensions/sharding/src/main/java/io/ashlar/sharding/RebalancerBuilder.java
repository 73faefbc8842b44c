package io.ashlar.sharding;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.move.MoveSettings;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Rebalancer}. Not thread-safe. */
public final class RebalancerBuilder {
  private final Cluster cluster;
  private final UnaryOperator<String> connectionInfo;
  private int bucketsPerGroup = 64;
  private Duration maxPause = Duration.ofMillis(500);
  private Duration maxWait = Duration.ofMinutes(30);
  private @Nullable Integer minReplicas;
  private Predicate<String> beforeSwitch = source -> true;

  RebalancerBuilder(Cluster cluster, UnaryOperator<String> connectionInfo) {
    this.cluster = cluster;
    this.connectionInfo = connectionInfo;
  }

  /**
   * Sets how many buckets are copied and paused together. Each group scans the source's tables.
   *
   * @param buckets positive; by default 64
   * @return this builder
   */
  public RebalancerBuilder bucketsPerGroup(int buckets) {
    if (buckets < 1) {
      throw new IllegalArgumentException("bucketsPerGroup=" + buckets + ", must be positive");
    }
    bucketsPerGroup = buckets;
    return this;
  }

  /**
   * Limits how long writers wait for open transactions and for the target to catch up. After that
   * they continue, and the pause is tried again.
   *
   * @param maxPause by default 500 ms
   * @return this builder
   */
  public RebalancerBuilder maxPause(Duration maxPause) {
    this.maxPause = SqlWaits.positive("maxPause", maxPause);
    return this;
  }

  /**
   * Sets the time limit for moving one group of buckets. A move that takes longer is undone.
   *
   * @param maxWait by default 30 minutes
   * @return this builder
   */
  public RebalancerBuilder maxWait(Duration maxWait) {
    this.maxWait = SqlWaits.positive("maxWait", maxWait);
    return this;
  }

  /**
   * Sets how many streaming replicas a target needs. The switch always waits until all of the
   * target's replicas have the rows.
   *
   * @param replicas at least 0; by default as many as the source has
   * @return this builder
   */
  public RebalancerBuilder minReplicas(int replicas) {
    if (replicas < 0) {
      throw new IllegalArgumentException("minReplicas=" + replicas + ", must not be negative");
    }
    minReplicas = replicas;
    return this;
  }

  /**
   * Sets a hook that runs before each switch, while the moving buckets are paused. Use it to drain
   * the source's outbox, so that a key's later messages cannot overtake its earlier ones.
   *
   * @param hook receives the name of the source shard, in another thread. Unless it returns true
   *     within {@link #maxPause}, it is interrupted, the writes resume, and the switch is tried
   *     again later
   * @return this builder
   */
  public RebalancerBuilder beforeSwitch(Predicate<String> hook) {
    beforeSwitch = requireNonNull(hook, "hook");
    return this;
  }

  /** {@return the rebalancer, which holds no resources between calls} */
  public Rebalancer build() {
    return new Rebalancer(
        cluster,
        new MoveSettings(
            connectionInfo, bucketsPerGroup, maxPause, maxWait, minReplicas, beforeSwitch));
  }
}
