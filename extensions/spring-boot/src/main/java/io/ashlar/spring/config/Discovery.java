package io.ashlar.spring.config;

import io.ashlar.loadbalancer.EndpointSource;

/** The registry as the clients see it, without a dependency on {@code ashlar-coordination}. */
public interface Discovery {
  /**
   * {@return the instances of a service}
   *
   * @param service its name
   */
  EndpointSource source(String service);
}
