package io.ashlar.kv;

import io.ashlar.conventions.MarkdownSnippets;
import org.junit.jupiter.api.Test;

/** The README shows code that runs. */
class ReadmeTest {
  @Test
  void eachJavaBlockIsPartOfATest() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
  }
}
