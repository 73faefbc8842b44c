package io.ashlar.storage.log;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.storage.log", "io.ashlar.network.bytes", "io.ashlar.network.codec");
  }

  /** These packages use the public exceptions, values and interfaces of the root package. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("codec", "file", "record", "segment", "timing");
  }

  /** It waits for an fsync in a plain task, which blocks as the fsync itself would. */
  @Override
  protected Set<String> mayWaitForFutures() {
    return Set.of("UninterruptibleChannel");
  }
}
