package io.ashlar.messaging;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import io.ashlar.conventions.ModuleArchitecture;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.messaging",
        "javax.sql",
        "org.slf4j..",
        "io.ashlar.resilience..",
        "io.lettuce.core..",
        "io.micrometer.core..",
        "io.micrometer.observation..",
        "org.apache.kafka..");
  }

  /** Otherwise the test of workers with different clocks would prove nothing. */
  @Test
  void tasksNeverReadTheLocalWallClock() {
    noClasses()
        .that()
        .resideInAPackage("..task")
        .should()
        .callMethod(Instant.class, "now")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .check(mainClasses());
  }
}
