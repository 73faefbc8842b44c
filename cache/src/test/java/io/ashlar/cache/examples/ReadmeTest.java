package io.ashlar.cache.examples;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.conventions.MarkdownSnippets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadmeTest {
  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/guide.md"})
  void showsOnlyJavaThatIsCompiledAndRun(String page) {
    MarkdownSnippets.assertTested(page, "src/test/java");
  }

  @Test
  void readmeLinksToTestsAndPagesThatExist() {
    MarkdownLinks.assertValid("README.md");
  }
}
