package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.ModuleArchitecture;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.cache", "org.slf4j..", "io.micrometer.core..");
  }

  /**
   * {@code protection} builds on the cache, and {@code CacheMetrics} shows its statistics. The
   * others are the engine, which calls loaders and listeners.
   */
  @Override
  protected Set<String> cyclesWithRoot() {
    return Set.of("protection", "load", "store");
  }

  /**
   * An application that uses the cache may have a JCache provider of its own. If the jar registered
   * another one, {@code Caching.getCachingProvider()} would throw.
   */
  @Test
  void registersNoServices() {
    assertThat(MarkdownSnippets.moduleDirectory().resolve("src/main/resources/META-INF/services"))
        .doesNotExist();
  }

  /** The cache, its builder and its views refer to each other. */
  @Test
  void hasOnlySmallCyclesOfFiles() {
    assertCyclesHaveAtMost(6, "io.ashlar.cache");
  }
}
