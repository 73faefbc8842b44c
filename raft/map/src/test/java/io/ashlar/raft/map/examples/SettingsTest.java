package io.ashlar.raft.map.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the complete program of the README. */
class SettingsTest {
  @Test
  void runs(@TempDir Path directory) {
    String[] arguments = {"alpha=localhost:" + FreePorts.next(), directory.toString()};

    assertThatNoException().isThrownBy(() -> Settings.main(arguments));
  }
}
