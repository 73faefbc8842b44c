package io.ashlar.testkit;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.testkit",
        "com.sun.management", // exported by the JDK's module jdk.management
        "org.junit.jupiter.api..",
        "org.junit.platform.commons.annotation",
        "org.opentest4j..",
        "org.tukaani.xz");
  }

  /** Test support runs in the threads of tests, not in those of an application. */
  @Override
  protected Set<String> mayWaitForFutures() {
    return Set.of(
        "ChildJvm",
        "ConcurrentWritesContract",
        "Sweep",
        "VirtualThreads",
        "KafkaServer",
        "PostgresBinaries",
        "ServerProcess",
        "Signals",
        "SimulatedExecutor",
        "SimulatedTask");
  }
}
