package io.ashlar.network.examples;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ashlar.testkit.process.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the complete program of the README. */
class ChatTest {
  @Test
  @Timeout(120)
  void runs() {
    String members = "ada=localhost:" + FreePorts.next() + ",bob=localhost:" + FreePorts.next();

    assertThatNoException().isThrownBy(() -> Chat.main(new String[] {members}));
  }
}
