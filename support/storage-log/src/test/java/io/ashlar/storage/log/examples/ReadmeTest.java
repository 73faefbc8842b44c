package io.ashlar.storage.log.examples;

import io.ashlar.conventions.MarkdownSnippets;
import org.junit.jupiter.api.Test;

class ReadmeTest {
  @Test
  void showsOnlyJavaThatIsCompiledAndRun() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
  }
}
