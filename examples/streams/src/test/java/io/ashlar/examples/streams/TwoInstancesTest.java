package io.ashlar.examples.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(420)
class TwoInstancesTest {
  @Test
  void everyCountIsExactAfterAnInstanceIsKilledAndReturns(@TempDir Path directory)
      throws Exception {
    StringBuilder output = new StringBuilder();

    try (TwoInstances demo = new TwoInstances(directory, output::append)) {
      demo.run();
    }

    assertThat(output)
        .containsSubsequence(
            "b is killed: all", "a processes 4 partitions", "b returns: all", "b processes 2");
    assertThat(directory.resolve("b")).isDirectoryRecursivelyContaining("glob:**/ashlar/**.sst");
  }
}
