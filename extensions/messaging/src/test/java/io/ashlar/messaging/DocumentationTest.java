package io.ashlar.messaging;

import io.ashlar.conventions.MarkdownSnippets;
import java.util.List;
import org.junit.jupiter.api.Test;

class DocumentationTest {
  @Test
  void javaInTheDocumentationIsTested() {
    for (String page : List.of("README.md", "docs/guide.md", "docs/operations.md")) {
      MarkdownSnippets.assertTested(page, "src/test/java");
    }
  }
}
