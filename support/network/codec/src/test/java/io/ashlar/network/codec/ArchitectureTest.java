package io.ashlar.network.codec;

import io.ashlar.conventions.ModuleArchitecture;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.network", "com.fasterxml.jackson..", "org.slf4j", "tools.jackson..");
  }

  @Test
  void hasNoCycleOfMoreThanFiveFiles() {
    assertCyclesHaveAtMost(5);
  }
}
