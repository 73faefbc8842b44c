package io.ashlar.cache;

import io.ashlar.conventions.MarkdownSnippets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadmeTest {
  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/loading.md", "docs/stores.md", "docs/policies.md"})
  void showsOnlyJavaThatIsCompiledAndRun(String page) {
    MarkdownSnippets.assertTested(page, "src/test/java");
  }
}
