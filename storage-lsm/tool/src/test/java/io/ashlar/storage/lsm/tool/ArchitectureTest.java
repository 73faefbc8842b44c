package io.ashlar.storage.lsm.tool;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.storage.lsm.tool", "io.ashlar.storage..", "picocli..", "tools.jackson.core..");
  }
}
