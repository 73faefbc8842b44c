package io.ashlar.raft.tool;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.raft.tool",
        "io.ashlar.raft..",
        "io.ashlar.network..",
        "io.ashlar.resilience..",
        "com.sun.net.httpserver..",
        "picocli..");
  }
}
