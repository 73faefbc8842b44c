package io.ashlar.rpc;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.rpc",
        "org.slf4j..",
        "io.micrometer..",
        "org.jctools..",
        "io.ashlar.loadbalancer..",
        "io.ashlar.network",
        "io.ashlar.network.bytes",
        "io.ashlar.network.codec",
        "io.ashlar.resilience..");
  }

  /** The engines use the API's values, such as status codes and metadata. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("call", "client", "server", "stream", "wire");
  }

  @Test
  void hasNoCycleOfMoreThanFiveFiles() {
    assertCyclesHaveAtMost(5);
  }
}
