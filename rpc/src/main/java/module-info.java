/**
 * Remote calls of Java interfaces over a binary protocol.
 *
 * <p>Begin with {@link io.ashlar.rpc.RpcServer} and {@link io.ashlar.rpc.RpcClient}. Micrometer is
 * optional: only {@link io.ashlar.rpc.RpcMetrics} and {@link io.ashlar.rpc.RpcTracing} need it.
 */
module io.ashlar.rpc {
  requires transitive io.ashlar.loadbalancer;
  requires transitive io.ashlar.network;
  requires transitive io.ashlar.resilience;
  requires org.jctools.core;
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static micrometer.core;
  requires static micrometer.observation;
  requires static org.jspecify;

  exports io.ashlar.rpc;
  exports io.ashlar.rpc.call to
      io.ashlar.rpc.grpc;
  exports io.ashlar.rpc.server to
      io.ashlar.rpc.grpc;
  exports io.ashlar.rpc.stream to
      io.ashlar.rpc.grpc;
  exports io.ashlar.rpc.wire to
      io.ashlar.rpc.grpc;
}
