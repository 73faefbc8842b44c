package io.ashlar.benchmarks.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A service that returns the bytes it receives, and its client, on one loopback connection. */
interface EchoProtocol {
  InetAddress HOST = InetAddress.getLoopbackAddress();

  static EchoProtocol of(String library) {
    return switch (library) {
      case "ashlar" -> new AshlarEcho();
      case "dubbo" -> new DubboEcho();
      case "grpc" -> GrpcEcho.withDefaults();
      case "grpc-direct" -> GrpcEcho.withDirectExecutor();
      case "http" -> new HttpEcho();
      case "tcp" -> new TcpEcho();
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  Closeable serve(int port) throws IOException;

  /** Returns a client that sends the same payload in every call. */
  Client connect(int port, byte[] payload) throws IOException;

  /** Responses are buffers, so that no library has to copy its own representation of bytes. */
  interface Client extends Closeable {
    ByteBuffer call();

    CompletableFuture<ByteBuffer> callAsync();
  }
}
