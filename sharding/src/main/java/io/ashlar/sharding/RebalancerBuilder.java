package io.ashlar.sharding;

import io.ashlar.sharding.jdbc.SqlWaits;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** The options of a {@link Rebalancer}. Not thread-safe. */
public final class RebalancerBuilder {
  final Cluster cluster;
  final UnaryOperator<String> connectionInfo;
  int bucketsPerGroup = 64;
  Duration maxPause = Duration.ofMillis(500);
  Duration maxWait = Duration.ofMinutes(30);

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
   * @param time by default 500 ms
   * @return this builder
   */
  public RebalancerBuilder maxPause(Duration time) {
    maxPause = SqlWaits.positive("maxPause", time);
    return this;
  }

  /**
   * Limits the time for one group. After that its move is undone.
   *
   * @param time by default 30 minutes
   * @return this builder
   */
  public RebalancerBuilder maxWait(Duration time) {
    maxWait = SqlWaits.positive("maxWait", time);
    return this;
  }

  /** {@return the rebalancer, which holds no resources between calls} */
  public Rebalancer build() {
    return new Rebalancer(this);
  }
}
