package io.ashlar.spring.rpc;

import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.rpc.RpcServerBuilder;

/**
 * A bean that sets additional options, such as interceptors or a codec, after the properties have
 * been applied.
 */
public interface RpcCustomizer {
  /**
   * Changes the builder of the server.
   *
   * @param server the builder
   */
  default void customize(RpcServerBuilder server) {}

  /**
   * Changes the builder of a client.
   *
   * @param name the name below {@code ashlar.rpc.clients}
   * @param client the builder
   */
  default void customize(String name, RpcClientBuilder client) {}
}
