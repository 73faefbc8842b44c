package io.ashlar.network.codec.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ashlar.conventions.MarkdownSnippets;
import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class ParcelsTest {
  @Test
  void runs() {
    assertThatNoException().isThrownBy(() -> Parcels.main(new String[0]));
  }

  @Test
  void readmeShowsThisProgram() {
    MarkdownSnippets.assertTested("README.md", "src/test/java");
  }
}
