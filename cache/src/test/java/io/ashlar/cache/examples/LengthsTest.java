package io.ashlar.cache.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class LengthsTest {
  @Test
  void runs() {
    assertThatNoException().isThrownBy(() -> Lengths.main(new String[0]));
  }
}
