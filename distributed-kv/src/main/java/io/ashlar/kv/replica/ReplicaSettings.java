package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.ClusterTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The environment of a {@link Replica}.
 *
 * @param run identifies this start of the node
 * @param timeout how long a write may be in flight
 * @param time returns the cluster's time as of the last heartbeat, in any thread
 */
public record ReplicaSettings(
    String name,
    long run,
    Duration timeout,
    Duration maxClockSkew,
    long repairBytesPerSecond,
    InstantSource clock,
    LongSupplier ticker,
    Supplier<ClusterTime> time,
    ReplicaStats stats) {
  /** Returns a time of day that no process with a correct clock has reached yet. */
  long latestPlausibleMillis() {
    ClusterTime now = time.get();
    boolean isOutvoted = now.hasMajority() && now.isOwnClockWrong();
    return (isOutvoted ? now.latestMillis() : Math.max(clock.millis(), now.latestMillis()))
        + maxClockSkew.toMillis()
        + timeout.toMillis();
  }
}
