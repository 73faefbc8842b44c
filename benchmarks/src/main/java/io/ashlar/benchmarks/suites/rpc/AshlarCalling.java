package io.ashlar.benchmarks.suites.rpc;

import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcMetrics;
import io.ashlar.rpc.RpcServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Ashlar with all that a call usually has: a proxy, the compact codec, metadata, a deadline and
 * metrics.
 */
public final class AshlarCalling implements Calling {
  private static final Metadata METADATA =
      Metadata.empty().with("tenant", "acme").with("token", "0123456789abcdef");

  /** The message. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Message(byte[] bytes) {}

  /** The service. */
  public interface Echo {
    /** Returns the message. */
    Message echo(Message message);

    /** Returns the message later. */
    CompletableFuture<Message> echoLater(Message message);
  }

  private static final class EchoHandler implements Echo {
    @Override
    public Message echo(Message message) {
      return message;
    }

    @Override
    public CompletableFuture<Message> echoLater(Message message) {
      return CompletableFuture.completedFuture(message);
    }
  }

  private final Message message = new Message(Calling.payload());
  private final RpcServer server =
      RpcServer.builder().nonBlocking().service(Echo.class, new EchoHandler()).build();
  private final RpcClient client =
      RpcClient.builder()
          .nonBlocking()
          .address("localhost", server.port())
          .interceptor(call -> call.setMetadata(METADATA))
          .build();
  private final Echo echo = client.service(Echo.class);

  /** Called by name. */
  public AshlarCalling() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new RpcMetrics(server).bindTo(registry);
    new RpcMetrics(client).bindTo(registry);
  }

  @Override
  public void call(Consumer<byte[]> callback) {
    CompletableFuture<?> unused =
        echo.echoLater(message).thenAccept(result -> callback.accept(result.bytes()));
  }

  @Override
  public byte[] callAndWait() {
    return echo.echo(message).bytes();
  }

  @Override
  public void close() {
    client.close();
    server.close();
  }
}
