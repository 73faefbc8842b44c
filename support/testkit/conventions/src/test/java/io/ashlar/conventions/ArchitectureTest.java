package io.ashlar.conventions;

import java.util.Set;

/** The tests of every module depend on this one, so it depends on none of them. */
class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.conventions",
        "javax.tools..",
        "ch.qos.logback..",
        "com.fasterxml.jackson..",
        "com.tngtech.archunit..",
        "io.micrometer.core..",
        "io.netty..",
        "org.assertj..",
        "org.awaitility..",
        "org.junit..",
        "org.slf4j..");
  }

  /** They run in the threads of tests, not in those of an application. */
  @Override
  protected Set<String> mayWaitForFutures() {
    return Set.of("AnyThreadContract", "Chromium", "Subject");
  }
}
