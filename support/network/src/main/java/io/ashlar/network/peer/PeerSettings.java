package io.ashlar.network.peer;

import io.ashlar.network.Cluster;
import java.time.Duration;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The settings of a {@link Connector}. The builder of the peers documents them. */
record PeerSettings(
    Cluster cluster,
    String service,
    Duration timeout,
    long maxUnsentBytes,
    Set<String> administrators,
    RandomGenerator random) {}
