package io.ashlar.loadbalancer.proxy;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.loadbalancer.proxy",
        "com.sun.net.httpserver..",
        "io.ashlar.loadbalancer..",
        "io.ashlar.network..",
        "io.ashlar.resilience..",
        "javax.crypto..",
        "javax.net.ssl..",
        "io.netty..",
        "org.jctools..",
        "org.slf4j..",
        "org.snakeyaml..",
        "picocli..");
  }
}
