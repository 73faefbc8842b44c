package io.ashlar.coordination;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import io.ashlar.conventions.ModuleArchitecture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.coordination",
        "io.ashlar.network.bytes",
        "io.ashlar.network.codec",
        "io.ashlar.loadbalancer",
        "io.ashlar.raft",
        "io.ashlar.raft.map",
        "io.ashlar.resilience",
        "io.ashlar.resilience.concurrent",
        "io.ashlar.resilience.meter",
        "io.ashlar.resilience.retry",
        "io.micrometer.core..",
        "org.slf4j..");
  }

  @ParameterizedTest
  @CsvSource({
    "raft, io.ashlar.raft..",
    "consul, io.ashlar.network.codec",
  })
  void eachOptionalLibraryIsKnownToOnePackage(String owner, String library) {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.ashlar.coordination." + owner)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(mainClasses());
  }
}
