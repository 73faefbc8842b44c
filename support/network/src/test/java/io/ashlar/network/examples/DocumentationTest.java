package io.ashlar.network.examples;

import io.ashlar.conventions.MarkdownSnippets;
import org.junit.jupiter.api.Test;

class DocumentationTest {
  @Test
  void readmeShowsCodeThatRuns() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
    MarkdownSnippets.assertTested("docs/guide.md", "src/test/java");
  }
}
