package io.ashlar.storage.lsm.tool;

import io.ashlar.conventions.TestedTraps;
import org.junit.jupiter.api.Test;

class TrapsTest {
  @Test
  void eachHasATestThatExists() {
    TestedTraps.assertTested("docs/traps.md", "src/test/java");
  }
}
