package io.ashlar.spring.config;

import io.ashlar.loadbalancer.EndpointSource;

/**
 * A bean through which {@code lb://} and rpc clients find services that have no configured
 * addresses. With {@code ashlar-coordination}, it is {@code coordinator.registry()::source}.
 */
@FunctionalInterface
public interface Discovery {
  /**
   * {@return the instances of a service}
   *
   * @param service its name
   */
  EndpointSource source(String service);
}
