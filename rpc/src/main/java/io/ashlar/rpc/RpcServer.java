package io.ashlar.rpc;

import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.server.ServerEngine;
import io.ashlar.rpc.server.ServerSettings;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Offers services to other processes.
 *
 * <pre>{@code
 * RpcServer server = RpcServer.builder().port(7000).service(Stock.class, new Warehouse()).build();
 * }</pre>
 *
 * <p><b>Handlers</b> run in threads of their own and may block. Within a handler, the caller's
 * deadline is the {@linkplain io.ashlar.resilience.Deadline#current current} one, and {@link
 * #currentCall} has the metadata. An exception other than an {@link RpcException} is logged on the
 * server, and the caller learns only that the method has failed.
 *
 * <p><b>Lifecycle.</b> An open server keeps the JVM alive.
 *
 * <p><b>HTTP.</b> {@code GET /health} on the same port returns 200 or 503.
 *
 * <p>Thread-safe.
 */
public final class RpcServer implements AutoCloseable {
  private final String name;
  private final ServerEngine engine;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  RpcServer(ServerSettings settings) {
    this.name = settings.name();
    this.engine = new ServerEngine(settings);
  }

  /**
   * Returns a builder.
   *
   * @return a builder that requires only a service
   */
  public static RpcServerBuilder builder() {
    return new RpcServerBuilder();
  }

  /** {@return the call whose handler the current thread runs, or null outside of a handler} */
  public static @Nullable IncomingCall currentCall() {
    return CallScope.current();
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /**
   * Returns the address at which the server listens.
   *
   * @return the address, with the port that was chosen
   */
  public InetSocketAddress address() {
    return engine.address();
  }

  /** {@return the port of the {@link #address}} */
  public int port() {
    return address().getPort();
  }

  /**
   * Returns a human-readable list of the methods and their call counts.
   *
   * @return a line for each method
   */
  public String describe() {
    return engine.describe();
  }

  ServerEngine engine() {
    return engine;
  }

  /**
   * Shuts down gracefully. The server stops accepting connections, tells clients to send new calls
   * elsewhere, and waits up to the {@linkplain RpcServerBuilder#drainTime drain time} for in-flight
   * calls. For calls whose client has disconnected, it waits for the handlers to return, but not
   * for their futures. A {@link PushStream} is ended immediately. If another thread is already
   * closing the server, this method waits too.
   *
   * <p>When called from a handler, this method does not wait, because the handler's own call is
   * running. A transport or an executor that was given to the builder stays open.
   */
  @Override
  public void close() {
    try {
      engine.close();
    } finally {
      closed.complete(true);
    }
  }

  /** Runs an action when this server has been closed. */
  void onClose(Runnable action) {
    CompletableFuture<?> _ = closed.thenRun(action);
  }

  @Override
  public String toString() {
    return engine.toString();
  }
}
