package io.ashlar.raft.examples;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.conventions.MarkdownSnippets;
import org.junit.jupiter.api.Test;

class ReadmeTest {
  @Test
  void showsOnlyJavaThatIsCompiledAndRun() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
  }

  @Test
  void readmeLinksToTestsAndPagesThatExist() {
    MarkdownLinks.assertValid("README.md");
  }
}
