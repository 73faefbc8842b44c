package io.ashlar.kv.tool;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.kv.tool",
        "io.ashlar.kv..",
        "io.ashlar.network..",
        "io.micrometer..",
        "com.sun.net.httpserver..",
        "picocli..");
  }
}
