package io.ashlar.kv.examples;

import io.ashlar.conventions.TestedTraps;
import org.junit.jupiter.api.Test;

/** The pages name tests that exist. */
class DocumentationTest {
  @Test
  void eachProcedureHasATest() {
    TestedTraps.assertTested("docs/operations.md", "src/test/java");
  }
}
