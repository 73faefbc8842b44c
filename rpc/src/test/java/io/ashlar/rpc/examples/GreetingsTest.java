package io.ashlar.rpc.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class GreetingsTest {
  @Test
  void runs() {
    assertThatNoException().isThrownBy(() -> Greetings.main(new String[0]));
  }
}
