package io.ashlar.kafka.streams;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.kafka.streams", "io.ashlar.storage..", "org.apache.kafka..", "org.slf4j..");
  }
}
