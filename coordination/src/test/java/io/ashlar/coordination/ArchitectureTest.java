package io.ashlar.coordination;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.ModuleArchitecture;
import io.ashlar.conventions.TestedTraps;
import org.junit.jupiter.api.Test;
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
        "io.lettuce.core..",
        "io.micrometer.core..",
        "org.apache.curator..",
        "org.apache.zookeeper..",
        "org.slf4j..");
  }

  @ParameterizedTest
  @CsvSource({
    "raft, io.ashlar.raft..",
    "consul, io.ashlar.network.codec",
    "redis, io.lettuce..",
    "zookeeper, org.apache.."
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

  @Test
  void documentsShowOnlyTestedCode() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
    MarkdownSnippets.assertTested("docs/locks.md", "src/test/java");
    TestedTraps.assertTested("docs/traps.md", "src/test/java");
  }
}
