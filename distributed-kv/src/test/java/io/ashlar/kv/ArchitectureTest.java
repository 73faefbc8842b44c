package io.ashlar.kv;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.kv",
        "org.slf4j..",
        "io.micrometer.core..",
        "io.netty..",
        "io.ashlar.network..",
        "io.ashlar.raft..",
        "io.ashlar.storage.log..",
        "io.ashlar.storage.lsm..",
        "io.ashlar.loadbalancer..",
        "io.ashlar.resilience..");
  }

  /** The engine uses the API's values and exceptions. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of(
        "bucket", "node", "control", "coordinator", "replica", "storage", "topology", "protocol");
  }

  @Test
  void hasNoCycleOfMoreThanFiveFiles() {
    assertCyclesHaveAtMost(5);
  }
}
