package io.ashlar.rpc.grpc;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.rpc.grpc",
        "javax.net.ssl..",
        "com.google.protobuf..",
        "io.grpc..",
        "io.ashlar.rpc..",
        "io.ashlar.network..",
        "io.ashlar.resilience..");
  }
}
