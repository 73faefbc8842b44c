package io.ashlar.benchmarks.loadbalancer;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.stream.IntStream;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.SimpleObjectProvider;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Spring Cloud's round robin over a fixed list, without discovery or an application context. */
final class SpringBalancer implements MeasuredBalancer {
  private static final String SERVICE = "measured";

  private final RoundRobinLoadBalancer balancer;

  SpringBalancer(int endpoints) {
    List<ServiceInstance> all =
        IntStream.range(0, endpoints)
            .<ServiceInstance>mapToObj(
                i -> new DefaultServiceInstance("e" + i, SERVICE, "10.0.0.1", 8000 + i, false))
            .toList();
    ServiceInstanceListSupplier instances = new FixedInstances(Flux.just(all));
    balancer = new RoundRobinLoadBalancer(new SimpleObjectProvider<>(instances), SERVICE);
  }

  @Override
  public Object choose() {
    return requireNonNull(requireNonNull(Mono.from(balancer.choose()).block()).getServer());
  }

  private record FixedInstances(Flux<List<ServiceInstance>> instances)
      implements ServiceInstanceListSupplier {
    @Override
    public String getServiceId() {
      return SERVICE;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
      return instances;
    }
  }
}
