package io.ashlar.spring.cloud;

import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.config.Endpoints;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;

/** Shows the servers of each service that Ashlar balances and that has been called. */
final class SpringCloudHealth implements HealthCheck {
  /** Empty if the application has switched Spring Cloud LoadBalancer off. */
  private final ObjectProvider<LoadBalancerClientFactory> factories;

  SpringCloudHealth(ObjectProvider<LoadBalancerClientFactory> factories) {
    this.factories = factories;
  }

  @Override
  public String name() {
    return "springCloud";
  }

  @Override
  public Map<String, ?> healthDetails() {
    return Endpoints.healthOf(
        factories.stream()
            .flatMap(factory ->
                factory.getContextNames().stream()
                    .flatMap(name -> factory.getProvider(name, ServiceBalancer.class).stream()))
            .map(ServiceBalancer::balancer)
            .toList());
  }
}
