package io.ashlar.rpc;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.rpc",
        "javax.net.ssl..",
        "org.slf4j..",
        "io.micrometer.core..",
        "org.jctools..",
        "io.ashlar.loadbalancer..",
        "io.ashlar.network",
        "io.ashlar.network.bytes",
        "io.ashlar.network.codec",
        "io.ashlar.resilience..");
  }
}
