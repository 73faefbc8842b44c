package io.ashlar.rpc;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import io.ashlar.conventions.ModuleArchitecture;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.rpc",
        "javax.net.ssl..",
        "org.slf4j..",
        "io.micrometer..",
        "io.netty..",
        "com.nimbusds..",
        "org.jctools..",
        "io.ashlar.loadbalancer..",
        "io.ashlar.network",
        "io.ashlar.network.bytes",
        "io.ashlar.network.codec",
        "io.ashlar.resilience..");
  }

  /** The engines use the API's values, such as status codes and metadata. */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("call", "client", "http", "server", "stream", "wire");
  }

  @Test
  void hasNoCycleOfMoreThanFiveFiles() {
    assertCyclesHaveAtMost(5);
  }

  @Test
  void nettyAndNimbusStayInTheirPackages() {
    Map.of("io.netty..", "io.ashlar.rpc.http", "com.nimbusds..", "io.ashlar.rpc.auth")
        .forEach((library, user) ->
            noClasses()
                .that()
                .resideOutsideOfPackage(user)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .check(mainClasses()));
  }
}
