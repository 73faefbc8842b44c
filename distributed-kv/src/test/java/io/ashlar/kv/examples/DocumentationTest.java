package io.ashlar.kv.examples;

import io.ashlar.conventions.MarkdownTestNames;
import org.junit.jupiter.api.Test;

/** The pages name tests that exist. */
class DocumentationTest {
  @Test
  void eachProcedureHasATest() {
    MarkdownTestNames.assertExist("docs/operations.md", "src/test/java");
  }
}
