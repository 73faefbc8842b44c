package io.ashlar.resilience.redis;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.resilience.redis",
        "io.ashlar.resilience..",
        "org.slf4j..",
        "io.micrometer.core..",
        "io.lettuce.core..");
  }
}
