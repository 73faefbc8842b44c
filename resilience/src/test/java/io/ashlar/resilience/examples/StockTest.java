package io.ashlar.resilience.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class StockTest {
  @Test
  void runs() {
    assertThatNoException().isThrownBy(() -> Stock.main(new String[0]));
  }
}
