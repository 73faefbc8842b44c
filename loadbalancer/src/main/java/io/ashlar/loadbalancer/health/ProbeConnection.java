package io.ashlar.loadbalancer.health;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.resilience.call.SharedThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection for one probe, to the address of the endpoint and to nothing else.
 *
 * <p>A host name often has several addresses. An HTTP client that is given the name may connect to
 * any of them, and a dead endpoint would pass its probe with the response of a healthy one.
 */
final class ProbeConnection {
  private ProbeConnection() {}

  /** Uses a new connection. Completes the result, which closes the connection. */
  @FunctionalInterface
  interface Exchange {
    void begin(AsynchronousSocketChannel channel, CompletableFuture<Boolean> response);
  }

  /** Connects and begins an exchange. The result fails after the timeout. */
  static CompletableFuture<Boolean> open(Endpoint endpoint, Duration timeout, Exchange exchange) {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    response.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    InetSocketAddress address = endpoint.address();
    if (address.isUnresolved()) {
      // Name servers can be slow, and the calling thread has other endpoints to probe. The common
      // pool may be busy.
      var _ =
          CompletableFuture.runAsync(
                  () -> connect(resolved(address), exchange, response), SharedThreads.WORKERS)
              .whenComplete((nothing, failure) -> {
                if (failure != null) {
                  response.completeExceptionally(failure);
                }
              });
    } else {
      connect(address, exchange, response);
    }
    return response;
  }

  private static InetSocketAddress resolved(InetSocketAddress address) {
    return new InetSocketAddress(address.getHostString(), address.getPort());
  }

  private static void connect(
      InetSocketAddress address, Exchange exchange, CompletableFuture<Boolean> response) {
    try {
      if (address.isUnresolved()) {
        throw new UnknownHostException(address.getHostString());
      }
      AsynchronousSocketChannel channel = AsynchronousSocketChannel.open();
      var _ = response.whenComplete((well, failure) -> close(channel));
      channel.connect(
          address, null, new Step<Void>(response, connected -> exchange.begin(channel, response)));
    } catch (IOException | RuntimeException e) {
      response.completeExceptionally(e);
    }
  }

  private static void close(AsynchronousSocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // The result is known, so nothing is lost.
    }
  }

  /** Continues after one operation. Any failure becomes that of the result. */
  record Step<V extends @Nullable Object>(CompletableFuture<Boolean> response, Next<V> next)
      implements CompletionHandler<V, @Nullable Void> {
    @FunctionalInterface
    interface Next<V extends @Nullable Object> {
      void accept(V result) throws IOException;
    }

    @Override
    public void completed(V result, @Nullable Void attachment) {
      try {
        next.accept(result);
      } catch (IOException | RuntimeException e) {
        response.completeExceptionally(e);
      }
    }

    @Override
    public void failed(Throwable failure, @Nullable Void attachment) {
      response.completeExceptionally(failure);
    }
  }
}
