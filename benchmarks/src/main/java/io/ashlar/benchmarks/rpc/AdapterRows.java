package io.ashlar.benchmarks.rpc;

import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.grpc.GrpcServer;
import java.io.Closeable;
import java.net.InetSocketAddress;

/** Ashlar's server behind its gRPC adapter, called by gRPC-Java. */
final class AdapterRows implements RowProtocol {
  @Override
  public Closeable serve(int port) {
    RpcServer server = AshlarRows.server(/* port= */ 0);
    GrpcServer adapter =
        GrpcServer.builder(server)
            .listenAddress(new InetSocketAddress(EchoProtocol.HOST, port))
            .build();
    return () -> {
      adapter.close();
      server.close();
    };
  }

  @Override
  public Client connect(int port) {
    return new GrpcRowClient(port);
  }
}
