package io.ashlar.rpc;

import io.ashlar.conventions.TestedTraps;
import org.junit.jupiter.api.Test;

/** Each pitfall of the documentation has a test. */
class TrapsTest {
  @Test
  void eachPitfallHasATest() {
    TestedTraps.assertTested("docs/traps.md", "src/test/java");
  }
}
