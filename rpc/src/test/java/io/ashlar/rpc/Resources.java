package io.ashlar.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Closes the clients and servers of a test at its end, the last one first. */
public final class Resources implements AfterEachCallback {
  /** A service for tests that need only some method to call. */
  public interface Task {
    @Idempotent
    String run();
  }

  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  public <T extends AutoCloseable> T closing(T resource) {
    open.push(resource);
    return resource;
  }

  /**
   * Returns a builder of a client of a server, with a time-out that a busy machine does not reach.
   */
  public static RpcClientBuilder clientOf(RpcServer server) {
    return patient().address("localhost", server.port());
  }

  /** Returns a builder without an address, with the same timeout. */
  public static RpcClientBuilder patient() {
    return RpcClient.builder().timeout(Duration.ofMinutes(1));
  }

  public RpcServer serve(RpcServerBuilder builder) {
    return closing(builder.build());
  }

  public RpcServer serve(Task task) {
    return serve(RpcServer.builder().service(Task.class, task));
  }

  public RpcClient connect(RpcServer server, RpcClientBuilder builder) {
    return closing(builder.address("localhost", server.port()).build());
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }
}
