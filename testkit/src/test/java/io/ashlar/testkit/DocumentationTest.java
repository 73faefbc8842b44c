package io.ashlar.testkit;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.TestedTraps;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The code and the tests that this module's pages name exist. */
class DocumentationTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/files.md",
        "docs/history.md",
        "docs/process.md",
        "docs/random.md",
        "docs/recovery.md",
        "docs/simulation.md"
      })
  void showsOnlyJavaThatIsCompiledAndRun(String page) {
    MarkdownSnippets.assertTested(page, "src/test/java");
  }

  @Test
  void namesATestForEachPitfall() {
    TestedTraps.assertTested("docs/traps.md", "src/test/java");
  }
}
