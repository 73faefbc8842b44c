package io.ashlar.storage.lsm;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.storage.lsm",
        "org.slf4j..",
        "io.micrometer.core..",
        "com.github.luben.zstd..",
        "io.ashlar.storage.log..");
  }
}
