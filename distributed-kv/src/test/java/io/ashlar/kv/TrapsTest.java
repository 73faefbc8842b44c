package io.ashlar.kv;

import io.ashlar.conventions.TestedTraps;
import org.junit.jupiter.api.Test;

/** Each trap of the documentation has a test. */
class TrapsTest {
  @Test
  void eachTrapHasATest() {
    TestedTraps.assertTested("docs/traps.md", "src/test/java");
    TestedTraps.assertTested("docs/operations.md", "src/test/java");
  }
}
