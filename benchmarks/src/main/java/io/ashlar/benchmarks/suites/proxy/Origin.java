package io.ashlar.benchmarks.suites.proxy;

import io.ashlar.benchmarks.harness.load.generator.ClosedLoop;
import io.ashlar.benchmarks.suites.echo.EchoClient;
import io.ashlar.benchmarks.suites.echo.RawEchoServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;

/** The server behind the proxies, in a thread of this JVM. */
final class Origin implements AutoCloseable {
  private final RawEchoServer server;

  private Origin(RawEchoServer server) {
    this.server = server;
  }

  /** Starts the server and calls it without a proxy, until both ends are compiled. */
  static Origin start(int lines, Duration warmUp) throws IOException {
    RawEchoServer server = new RawEchoServer(0);
    // Its exception when the server is closed stays in the task.
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          server.serve();
          return true;
        });
    Thread thread = new Thread(task, "origin");
    thread.setDaemon(true);
    thread.start();
    try (EchoClient client = new EchoClient()) {
      client.open(server.address(), lines);
      ClosedLoop.run(client, lines, 0, warmUp, Duration.ofMillis(1));
    }
    return new Origin(server);
  }

  int port() {
    return server.address().getPort();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
