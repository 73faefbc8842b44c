package io.ashlar.kv.node;

import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The settings that nodes and clients have in common. Their builders document them.
 *
 * @param sharedPeers connections that the application owns, or null
 * @param transport for connections that the process owns; null for TCP
 * @param node null for a client
 */
public record KvSettings(
    Cluster cluster,
    @Nullable Peers sharedPeers,
    @Nullable Transport transport,
    int maxCalls,
    long memoryBytes,
    Duration timeout,
    Duration startupWait,
    Duration maxClockSkew,
    InstantSource clock,
    LongSupplier ticker,
    RandomGenerator random,
    Machine machine,
    @Nullable NodeSettings node) {
  /** Returns the name of this process in messages. */
  public String name() {
    return cluster.isClient() ? "the client" : cluster.self();
  }

  long nanos() {
    return ticker.getAsLong();
  }
}
