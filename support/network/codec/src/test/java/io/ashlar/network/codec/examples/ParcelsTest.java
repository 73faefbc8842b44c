package io.ashlar.network.codec.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class ParcelsTest {
  @Test
  void runs() {
    assertThatNoException().isThrownBy(() -> Parcels.main(new String[0]));
  }
}
