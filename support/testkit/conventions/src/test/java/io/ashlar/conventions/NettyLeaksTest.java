package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The detector of leaks detects one. */
@Tag("long")
class NettyLeaksTest {
  @Test
  void bufferThatIsNotReleasedFailsTheClass() {
    assertThat(ResourceLeakDetector.getLevel()).isEqualTo(ResourceLeakDetector.Level.PARANOID);
    NettyLeaks leaks = new NettyLeaks();
    leaks.beforeAll(null);
    leaks.afterAll(null);

    for (int i = 0; i < 100; i++) {
      ByteBufAllocator.DEFAULT.directBuffer(16).writeByte(i);
    }

    assertThatThrownBy(() -> leaks.afterAll(null))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("LEAK");
  }
}
