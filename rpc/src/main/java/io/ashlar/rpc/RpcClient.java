package io.ashlar.rpc;

import io.ashlar.resilience.Deadline;
import io.ashlar.rpc.client.ClientEngine;
import io.ashlar.rpc.client.ClientSettings;
import java.util.concurrent.CompletableFuture;

/**
 * Calls the services of other processes.
 *
 * <pre>{@code
 * RpcClient client = RpcClient.builder().address("stock", 7000).build();
 * Stock stock = client.service(Stock.class);
 * int left = stock.query(item);
 * }</pre>
 *
 * <p><b>Connections.</b> The client keeps one connection to each server, which all calls share. It
 * connects eagerly, and reconnects when a connection is lost. A call that finds no connection waits
 * for one until its deadline, so a client may start before its servers.
 *
 * <p><b>Deadlines.</b> Every call has a deadline: the earlier of the client's {@linkplain
 * RpcClientBuilder#timeout timeout} and the caller's {@link Deadline}. The remaining time is sent
 * to the server, and also applies to the calls that the handler makes.
 *
 * <pre>{@code
 * int left = Deadline.after(Duration.ofMillis(300)).call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>Failures</b> are {@link RpcException}s. Thread-safe.
 */
public final class RpcClient implements AutoCloseable {
  private final String name;
  private final ClientEngine engine;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  RpcClient(ClientSettings settings) {
    this.name = settings.name();
    this.engine = new ClientEngine(settings);
  }

  /**
   * Returns a builder.
   *
   * @return a builder that requires only an address
   */
  public static RpcClientBuilder builder() {
    return new RpcClientBuilder();
  }

  /**
   * Returns an implementation of a service interface whose methods are remote calls.
   *
   * <p>A method that returns a {@code CompletionStage} or a {@code CompletableFuture} is
   * asynchronous, and other unary methods block until the call ends. Default methods run locally.
   *
   * <p>A {@link CloseableIterator}, as the result or as one parameter, is a stream.
   *
   * <p>A caller that cancels the future of a call, or completes it in another way, also cancels the
   * call at the server. So {@code orTimeout} leaves no work behind.
   *
   * @param service an interface; its methods are checked here
   * @param <T> the interface
   * @return the same object each time, thread-safe
   * @throws IllegalArgumentException if a method cannot be remote; the message names the method and
   *     the reason
   */
  public <T> T service(Class<T> service) {
    return service.cast(engine.service(service));
  }

  /**
   * Returns the client's name.
   *
   * @return the name given to the builder
   */
  public String name() {
    return name;
  }

  /**
   * Returns a human-readable description of the connections.
   *
   * @return a line for each endpoint
   */
  public String describe() {
    return engine.describe();
  }

  ClientEngine engine() {
    return engine;
  }

  /**
   * Ends all calls with {@link StatusCode#CANCELLED} and closes the connections. To let in-flight
   * calls finish, wait for their futures before closing. A transport or an executor that was given
   * to the builder stays open.
   */
  @Override
  public void close() {
    try {
      engine.close();
    } finally {
      closed.complete(true);
    }
  }

  /** Runs an action when this client has been closed. */
  void onClose(Runnable action) {
    CompletableFuture<?> _ = closed.thenRun(action);
  }

  @Override
  public String toString() {
    return engine.toString();
  }
}
