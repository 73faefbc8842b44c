package io.ashlar.messaging;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.conventions.TestedTraps;
import org.junit.jupiter.api.Test;

class DocumentationTest {
  @Test
  void javaInTheReadmeIsTested() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
  }

  @Test
  void eachPitfallHasATest() {
    TestedTraps.assertTested("docs/traps.md", "src/test/java");
  }
}
