package io.ashlar.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Closes the clients and servers of a test at its end, the last one first. */
final class Resources implements AfterEachCallback {
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  <T extends AutoCloseable> T closing(T resource) {
    open.push(resource);
    return resource;
  }

  /**
   * Returns a builder of a client of a server, with a time-out that a busy machine does not reach.
   */
  static RpcClientBuilder clientOf(RpcServer server) {
    return RpcClient.builder().address("localhost", server.port()).timeout(Duration.ofMinutes(1));
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }
}
