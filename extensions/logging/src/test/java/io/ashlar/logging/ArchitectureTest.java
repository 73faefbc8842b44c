package io.ashlar.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.ModuleArchitecture;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.logging", "ch.qos.logback..", "org.slf4j..");
  }

  @Test
  void readmeIsTested() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
    MarkdownLinks.assertValid("README.md");
    assertThat(MarkdownSnippets.moduleDirectory().resolve("README.md"))
        .content()
        .contains(LoggingExampleTest.CONFIGURATION);
  }
}
