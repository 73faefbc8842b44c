package io.ashlar.kv.replica;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The environment of a {@link Replica}.
 *
 * @param run identifies this start of the node
 * @param timeout how long a write may be on its way
 * @param hasWrongClock whether the other nodes contradict this one's time of day
 */
public record ReplicaSettings(
    String name,
    long run,
    Duration timeout,
    Duration maxClockSkew,
    long repairBytesPerSecond,
    InstantSource clock,
    LongSupplier ticker,
    BooleanSupplier hasWrongClock,
    ReplicaStats stats) {}
