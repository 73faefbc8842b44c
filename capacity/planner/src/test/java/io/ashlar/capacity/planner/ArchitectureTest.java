package io.ashlar.capacity.planner;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.capacity.planner",
        "io.ashlar.capacity..",
        "tools.jackson.core..",
        "de.siegmar.fastcsv..",
        "org.snakeyaml.engine..",
        "org.dhatim.fastexcel..",
        "picocli..");
  }

  /** These packages read files, and throw the public {@link InputFileException}. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("plan", "text", "yaml");
  }

  @Test
  void hasOnlySmallCyclesOfFiles() {
    assertCyclesHaveAtMost(4, "io.ashlar.capacity.planner.plan");
  }
}
