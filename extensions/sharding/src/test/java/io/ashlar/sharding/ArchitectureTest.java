package io.ashlar.sharding;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.sharding",
        "javax.sql",
        "org.slf4j..",
        "io.ashlar.resilience..",
        "io.micrometer.core..");
  }
}
