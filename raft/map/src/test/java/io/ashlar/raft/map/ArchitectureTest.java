package io.ashlar.raft.map;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.ModuleArchitecture;
import org.junit.jupiter.api.Test;

class ArchitectureTest extends ModuleArchitecture {
  ArchitectureTest() {
    super(
        "io.ashlar.raft.map",
        "org.slf4j..",
        "io.ashlar.raft",
        "io.ashlar.raft.client",
        "io.ashlar.raft.wire",
        "io.ashlar.network",
        "io.ashlar.network.bytes",
        "io.ashlar.resilience");
  }

  @Test
  void pagesShowTestedCode() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
    MarkdownSnippets.assertTested("docs/guide.md", "src/test/java");
    MarkdownLinks.assertValid("README.md");
  }
}
