package io.ashlar.kv.examples;

import io.ashlar.conventions.MarkdownLinks;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.TestedTraps;
import org.junit.jupiter.api.Test;

/** The pages show code that runs, and name tests that exist. */
class ReadmeTest {
  @Test
  void eachJavaBlockIsPartOfATest() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
    MarkdownSnippets.assertTested("docs/guide.md", "src/test/java");
    MarkdownSnippets.assertTested("docs/operations.md", "src/test/java");
  }

  @Test
  void eachProcedureHasATest() {
    TestedTraps.assertTested("docs/operations.md", "src/test/java");
  }

  @Test
  void readmeLinksToTestsAndPagesThatExist() {
    MarkdownLinks.assertValid("README.md");
  }
}
