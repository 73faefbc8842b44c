package io.ashlar.capacity;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.capacity",
        "org.slf4j..",
        "org.snakeyaml.engine..",
        "org.dhatim.fastexcel..",
        "de.siegmar.fastcsv..",
        "com.fasterxml.jackson.core..",
        "picocli..");
  }

  /** {@code text} formats numbers for the public types, and throws one of them. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("text");
  }
}
