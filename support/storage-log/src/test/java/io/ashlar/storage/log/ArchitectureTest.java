package io.ashlar.storage.log;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.storage.log", "io.ashlar.network.codec");
  }

  /** Both packages throw the public exceptions of the root package. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("file", "record");
  }
}
