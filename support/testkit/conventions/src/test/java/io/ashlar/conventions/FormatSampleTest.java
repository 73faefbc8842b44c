package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormatSampleTest {
  @Test
  void recordsAMissingSampleOnceAndThenExtractsIt(
      @TempDir Path samples, @TempDir Path first, @TempDir Path second) throws Exception {
    String sample = samples.resolve("store.zip").toString();
    FormatSample.Recorder recorder =
        () -> Files.writeString(Files.createDirectory(first.resolve("log")).resolve("1"), "old");

    assertThatThrownBy(() -> FormatSample.extract(sample, first, recorder))
        .hasMessageStartingWith("Recorded");
    FormatSample.extract(sample, second, recorder);

    assertThat(second.resolve("log/1")).hasContent("old");
  }
}
