package example;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class OutageTest {
  @Test
  void runs() {
    assertThatNoException().isThrownBy(() -> Outage.main(new String[0]));
  }
}
