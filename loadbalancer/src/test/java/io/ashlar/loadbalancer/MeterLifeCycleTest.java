package io.ashlar.loadbalancer;

import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;

class MeterLifeCycleTest extends MeterBinderContract {

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    LoadBalancer balancer =
        LoadBalancer.builder()
            .name("stock")
            .source(new EndpointFeed(List.of(Endpoint.of("a", "localhost", 8080))))
            .build();
    new LoadBalancerMetrics(balancer).bindTo(registry);
    return balancer;
  }
}
