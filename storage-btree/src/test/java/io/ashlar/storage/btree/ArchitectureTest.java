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

  /** Both use public types: a comparator, and the store's options, results and exception. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("counted", "mvcc");
  }
}
