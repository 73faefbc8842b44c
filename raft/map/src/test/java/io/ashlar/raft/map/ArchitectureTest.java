package io.ashlar.raft.map;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.raft.map",
        "org.slf4j..",
        "io.ashlar.raft",
        "io.ashlar.raft.client",
        "io.ashlar.raft.wire",
        "io.ashlar.network",
        "io.ashlar.network.bytes",
        "io.ashlar.resilience");
  }
}
