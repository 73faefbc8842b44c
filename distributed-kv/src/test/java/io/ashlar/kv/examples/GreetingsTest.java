package io.ashlar.kv.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ashlar.testkit.process.FreePorts;
import org.junit.jupiter.api.Test;

/** Runs the complete program of the README. */
class GreetingsTest {
  @Test
  void runs() {
    String[] arguments = {
      "ada=localhost:%d,bob=localhost:%d,cyd=localhost:%d"
          .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next())
    };
    assertThatNoException().isThrownBy(() -> Greetings.main(arguments));
  }
}
