package io.ashlar.cache.jcache;

import io.ashlar.conventions.ModuleArchitecture;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.cache.jcache", "io.ashlar.cache..", "javax.cache..", "javax.management..");
  }
}
