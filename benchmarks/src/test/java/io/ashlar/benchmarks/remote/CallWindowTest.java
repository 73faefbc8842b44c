package io.ashlar.benchmarks.remote;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallWindowTest {
  @Test
  void failedCallFailsTheBenchmark() throws InterruptedException {
    CallWindow window = new CallWindow(2);
    IOException failure = new IOException("connection reset");

    window.start(() -> CompletableFuture.failedFuture(failure));

    assertThatThrownBy(() -> window.start(CompletableFuture::new)).hasCause(failure);
    assertThatThrownBy(window::drain).hasCause(failure);
  }
}
