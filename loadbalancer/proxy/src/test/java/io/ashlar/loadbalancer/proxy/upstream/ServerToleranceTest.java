package io.ashlar.loadbalancer.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ServerToleranceTest {
  @Test
  void floodOfTinyFramesFailsOnlyItsOwnStream() {
    ServerTolerance tolerance = new ServerTolerance();

    assertThat(IntStream.rangeClosed(1, 1_000_000).allMatch(tolerance::tryTinyFrame)).isFalse();

    assertThat(tolerance.tryTinyFrame(1)).isTrue();
    assertThat(tolerance.allowsStream(/* openStreams= */ 0)).isFalse();
  }
}
