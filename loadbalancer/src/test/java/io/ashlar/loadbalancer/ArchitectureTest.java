package io.ashlar.loadbalancer;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.loadbalancer", "org.slf4j..", "io.micrometer.core..", "io.ashlar.resilience..");
  }

  /**
   * Policies and probes are extension points: the balancer calls them, and they read its public
   * {@code Endpoint} and {@code ClusterSnapshot}.
   */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("health", "policy");
  }
}
