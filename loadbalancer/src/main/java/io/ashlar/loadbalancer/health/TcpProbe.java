package io.ashlar.loadbalancer.health;

import io.ashlar.loadbalancer.Endpoint;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Probes an endpoint by opening a connection to its address, which is closed immediately. It
 * detects whether a process listens there, not whether it works. Thread-safe.
 */
public final class TcpProbe implements HealthProbe {
  /** Creates a probe. */
  public TcpProbe() {}

  @Override
  public CompletionStage<Boolean> probe(Endpoint endpoint, Duration timeout) {
    return ProbeConnection.open(endpoint, timeout, (channel, result) -> result.complete(true));
  }
}
