package io.ashlar.benchmarks.suites.echo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ThreadedEchoServerTest {
  @Test
  void givesTheSameResponsesAsTheEventLoop() throws IOException {
    try (ThreadedEchoServer server = new ThreadedEchoServer(0)) {
      Thread thread = new Thread(() -> serve(server));
      thread.start();

      assertThat(Echo.check(server.address())).as("what is wrong with a response").isEmpty();
      assertThat(Echo.check(server.address())).as("over a second connection").isEmpty();
    }
  }

  private static void serve(ThreadedEchoServer server) {
    try {
      server.serve();
    } catch (IOException closed) {
      // The test has ended.
    }
  }
}
