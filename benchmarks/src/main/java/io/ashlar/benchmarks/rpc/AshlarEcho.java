package io.ashlar.benchmarks.rpc;

import io.ashlar.network.Tls;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.RpcServerBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Ashlar with its defaults: a proxy, the compact codec, a deadline and a pool of handlers. */
final class AshlarEcho implements StreamingProtocol {
  /** The service with the stream. */
  public interface Downloads {
    CloseableIterator<byte[]> repeat(byte[] payload);
  }

  @Override
  public Closeable serve(int port, @Nullable Identity identity) throws IOException {
    RpcServerBuilder builder =
        RpcServer.builder()
            .listenAddress(new InetSocketAddress(HOST, port))
            .service(EchoService.class, new EchoHandler())
            .service(
                Downloads.class,
                payload -> CloseableIterator.of(Collections.nCopies(MESSAGES, payload).stream()));
    if (identity != null) {
      builder.tls(Tls.ofIdentity(identity.load(), identity.password()));
    }
    RpcServer server = builder.build();
    return server::close;
  }

  @Override
  public StreamingClient connect(int port, byte[] payload, @Nullable Identity identity)
      throws IOException {
    RpcClientBuilder builder = RpcClient.builder().address(HOST.getHostAddress(), port);
    if (identity != null) {
      builder.tls(Tls.ofDefaults().withTrust(identity.load()));
    }
    RpcClient client = builder.build();
    EchoService service = client.service(EchoService.class);
    Downloads downloads = client.service(Downloads.class);
    return new StreamingClient() {
      @Override
      public long download() {
        long bytes = 0;
        try (CloseableIterator<byte[]> messages = downloads.repeat(payload)) {
          while (messages.hasNext()) {
            bytes += messages.next().length;
          }
        }
        return bytes;
      }

      @Override
      public ByteBuffer call() {
        return ByteBuffer.wrap(service.echo(payload));
      }

      @Override
      public CompletableFuture<ByteBuffer> callAsync() {
        return service.echoLater(payload).thenApply(ByteBuffer::wrap);
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }
}
