package io.ashlar.loadbalancer.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class RotationTest {
  @Test
  void runs() {
    assertThatNoException().isThrownBy(() -> Rotation.main(new String[0]));
  }
}
