/**
 * Serves the services of an RPC server to gRPC clients. See {@link io.ashlar.rpc.grpc.GrpcServer}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.rpc.grpc {
  requires transitive io.ashlar.rpc;
  requires transitive io.grpc;
  // gRPC needs Guava, but its jars are automatic modules, which cannot declare that.
  requires com.google.common;
  requires com.google.protobuf;
  requires io.grpc.netty.shaded;
  requires io.grpc.protobuf;
  requires io.grpc.services;
  requires static org.jspecify;

  exports io.ashlar.rpc.grpc;
}
