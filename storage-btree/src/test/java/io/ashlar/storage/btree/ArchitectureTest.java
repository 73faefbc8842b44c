package io.ashlar.storage.btree;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.storage.btree",
        "io.ashlar.storage.log..",
        "org.slf4j..",
        "io.micrometer.core..");
  }

  /** The engine uses the store's public options, results and exception. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("mvcc");
  }
}
