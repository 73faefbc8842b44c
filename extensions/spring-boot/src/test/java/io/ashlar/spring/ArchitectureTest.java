package io.ashlar.spring;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.spring",
        "io.ashlar..",
        "io.lettuce.core",
        "io.micrometer.core..",
        "io.micrometer.observation",
        "jakarta.servlet..",
        "javax.net.ssl",
        "javax.sql",
        "org.aopalliance..",
        "org.reactivestreams",
        "org.slf4j..",
        "org.springframework..",
        "reactor..");
  }
}
