package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  @Test
  void portsAreDistinctAndBelowTheEphemeralRange() {
    assertThat(Stream.generate(FreePorts::next).limit(500))
        .doesNotHaveDuplicates()
        .allMatch(port -> port < 32_768);
  }
}
