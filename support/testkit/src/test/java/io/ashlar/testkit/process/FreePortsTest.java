package io.ashlar.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  @Test
  void portsAreDistinctAndBelowTheEphemeralRange() {
    assertThat(Stream.generate(FreePorts::next).limit(1_000))
        .doesNotHaveDuplicates()
        .allMatch(port -> port < 32_768);
  }

  @Test
  void skipsAPortThatIsInUse() throws IOException {
    FreePorts.nextRange(39); // uses up a block, so that the next ports are consecutive
    int port = FreePorts.next();

    try (ServerSocket taken = new ServerSocket(port + 2, 1, InetAddress.getLoopbackAddress())) {
      assertThat(FreePorts.isFree(taken.getLocalPort())).isFalse();
      assertThat(FreePorts.nextRange(3)).isGreaterThan(taken.getLocalPort());
    }
  }

  @Test
  void rejectsARangeThatIsEmptyOrLargerThanABlock() {
    assertThatIllegalArgumentException().isThrownBy(() -> FreePorts.nextRange(0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> FreePorts.nextRange(40))
        .withMessage("count=40, must be from 1 to 39");
  }
}
