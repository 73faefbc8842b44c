package io.ashlar.testkit;

import io.ashlar.conventions.ModuleArchitecture;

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
}
