package io.ashlar.benchmarks.rpc;

import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import java.io.Closeable;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Ashlar with its defaults: a proxy, the compact codec, a deadline and a pool of handlers. */
final class AshlarEcho implements EchoProtocol {
  @Override
  public Closeable serve(int port) {
    RpcServer server =
        RpcServer.builder()
            .listenAddress(new InetSocketAddress(HOST, port))
            .service(EchoService.class, new EchoHandler())
            .build();
    return server::close;
  }

  @Override
  public Client connect(int port, byte[] payload) {
    RpcClient client = RpcClient.builder().address(HOST.getHostAddress(), port).build();
    EchoService service = client.service(EchoService.class);
    return new Client() {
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
