package io.ashlar.rpc.examples;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.conventions.MarkdownSnippets;
import java.util.List;
import org.junit.jupiter.api.Test;

class DocumentationTest {
  @Test
  void readmeShowsCodeThatRuns() {
    for (String page : List.of("README.md", "docs/guide.md", "docs/operations.md")) {
      MarkdownSnippets.assertTested(page, "src/test/java");
      MarkdownLinks.assertValid(page);
    }
  }
}
