package io.ashlar.cache.redis;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.cache.redis",
        "io.ashlar.cache..",
        "org.slf4j..",
        "io.micrometer.core..",
        "io.lettuce.core..");
  }
}
