package io.ashlar.network;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import io.ashlar.conventions.ModuleArchitecture;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.network",
        "javax.naming..",
        "javax.net.ssl..",
        "javax.security.auth.x500",
        "org.slf4j..",
        "io.netty..",
        // For the codecs, which are imported too because they share the root package.
        "com.fasterxml.jackson..",
        "tools.jackson..");
  }

  @Test
  void onlyTheTransportKnowsNetty() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.ashlar.network")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.netty..")
        .check(mainClasses());
  }

  /** A protocol can use the transport without the codecs. */
  @Test
  void transportKnowsNoLayerAboveIt() {
    classes()
        .that()
        .resideInAPackage("io.ashlar.network")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..",
            "javax.net.ssl..",
            "org.jspecify..",
            "com.google.errorprone.annotations..",
            "org.slf4j..",
            "io.netty..",
            "io.ashlar.network.buffer..",
            "io.ashlar.network.log..",
            "io.ashlar.network.name..",
            "io.ashlar.network")
        .check(mainClasses());
  }

  @Test
  void hasNoCycleOfMoreThanFiveFiles() {
    assertCyclesHaveAtMost(5);
  }
}
