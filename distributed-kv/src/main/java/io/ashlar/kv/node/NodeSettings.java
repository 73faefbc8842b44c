package io.ashlar.kv.node;

import io.ashlar.kv.placement.Host;
import java.util.List;

/**
 * The settings that only a node has. Its builder documents them.
 *
 * @param hosts the configured members, sorted by name
 */
public record NodeSettings(
    List<Host> hosts,
    int partitions,
    long storeMemoryBytes,
    long repairBytesPerSecond,
    boolean servesClients,
    List<String> administrators) {}
