package io.ashlar.kafka.streams;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.ModuleArchitecture;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super("io.ashlar.kafka.streams", "io.ashlar.storage..", "org.apache.kafka..", "org.slf4j..");
  }

  @Test
  void readmeIsTested() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
    MarkdownLinks.assertValid("README.md");
  }
}
