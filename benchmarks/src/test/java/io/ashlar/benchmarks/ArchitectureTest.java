package io.ashlar.benchmarks;

import io.ashlar.conventions.ModuleArchitecture;

/** Benchmarks may depend on every module and library. */
class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.benchmarks", "*..");
  }
}
