package example;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class EmbeddedTest {
  @Test
  void runs() {
    assertThatNoException().isThrownBy(() -> Embedded.main(new String[0]));
  }
}
