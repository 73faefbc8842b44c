package io.ashlar.raft.examples;

import io.ashlar.conventions.MarkdownTestNames;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages of the algorithm and its simulation agree with the tests. */
class DocumentationTest {
  @ParameterizedTest
  @ValueSource(strings = {"docs/design.md", "docs/operations.md"})
  void namesTestsThatExist(String page) {
    MarkdownTestNames.assertExist(page, "src/test/java");
  }
}
