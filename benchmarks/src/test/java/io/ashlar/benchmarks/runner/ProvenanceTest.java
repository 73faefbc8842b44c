package io.ashlar.benchmarks.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProvenanceTest {
  @TempDir Path jars;

  @Test
  void descriptionNamesTheProcessorAndTheDisk() throws IOException {
    assertThat(Provenance.describe(jars))
        .matches("JDK \\d+, .+, on \\d+ cores of .+, with .+ on .+ of \\d+ GB");
  }

  @Test
  void versionIsThatOfTheFirstDependencyUnlessAnotherSourceIsNamed() throws IOException {
    Files.createFile(jars.resolve("streams-4.4.0.jar"));
    Files.createFile(jars.resolve("streams-utils-1.0.jar"));
    Files.createFile(jars.resolve("rocks-10.2.Final-linux.jar"));

    assertThat(versionOf("s/p", "Peer", "org:streams:v org:rocks:v")).isEqualTo("4.4.0");
    assertThat(versionOf("s/p", "Peer", "org:streams:v", "rocks")).isEqualTo("10.2.Final");
    assertThat(versionOf("s/p", "Peer", "", "$ no-such-program --version")).isEmpty();
    assertThat(versionOf("s/p", "Ashlar", "ashlar-streams org:streams:v")).isEmpty();
  }

  private String versionOf(String... columns) throws IOException {
    return Provenance.versionOf(columns, jars);
  }
}
