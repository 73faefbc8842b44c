package io.ashlar.kv;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.kv",
        "org.slf4j..",
        "io.micrometer.core..",
        "io.netty..",
        "io.ashlar.network..",
        "io.ashlar.storage.lsm..",
        "io.ashlar.loadbalancer..",
        "io.ashlar.resilience..");
  }
}
