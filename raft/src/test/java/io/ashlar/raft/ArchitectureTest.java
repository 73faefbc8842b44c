package io.ashlar.raft;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.raft",
        "org.slf4j..",
        "io.ashlar.resilience",
        "io.ashlar.resilience.concurrent",
        "io.ashlar.resilience.meter",
        "io.micrometer.core..",
        "io.ashlar.network",
        "io.ashlar.network.bytes",
        "io.ashlar.network.codec",
        "io.ashlar.network.name",
        "io.ashlar.network.peer",
        "io.ashlar.storage.log",
        "io.ashlar.storage.log.file");
  }

  @Test
  void theAlgorithmDependsOnTheJdkAlone() {
    classes()
        .that()
        .resideInAPackage("io.ashlar.raft.core..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "org.jspecify..", "io.ashlar.raft.core..")
        .check(mainClasses());
  }

  /** They use the API's interfaces and exceptions, such as the state machine. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("engine", "client");
  }

  @Test
  void hasNoCycleOfMoreThanFiveFiles() {
    assertCyclesHaveAtMost(5);
  }
}
