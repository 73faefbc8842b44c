package io.ashlar.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.ModuleArchitecture;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.logging", "ch.qos.logback..", "org.slf4j..");
  }

  @Test
  void readmeShowsTheTestedConfiguration() {
    assertThat(MarkdownSnippets.moduleDirectory().resolve("README.md"))
        .content()
        .contains(LoggingExampleTest.CONFIGURATION);
  }
}
