package io.ashlar.spring.http;

import io.ashlar.loadbalancer.LoadBalancerBuilder;

/** A bean that sets additional load balancer options, such as health checks or another source. */
@FunctionalInterface
public interface BalancerCustomizer {
  /**
   * Changes a builder after the properties were applied.
   *
   * @param service the name below {@code ashlar.http.services}, or the service ID in Spring Cloud
   * @param builder the builder of its balancer
   */
  void customize(String service, LoadBalancerBuilder builder);
}
