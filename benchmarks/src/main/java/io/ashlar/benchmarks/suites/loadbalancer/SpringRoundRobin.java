package io.ashlar.benchmarks.suites.loadbalancer;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.SimpleObjectProvider;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Spring Cloud's round robin over a fixed list, without discovery, cache or context. */
public final class SpringRoundRobin implements Balancing {
  private static final String SERVICE = "service";

  /** The list that the balancer requests for each choice; created once. */
  private record Fixed(Flux<List<ServiceInstance>> instances)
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

  @Override
  public Supplier<Object> among(int endpoints) {
    List<ServiceInstance> instances =
        IntStream.range(0, endpoints)
            .<ServiceInstance>mapToObj(
                i -> new DefaultServiceInstance("i" + i, SERVICE, "10.0.0." + i, 8080, false))
            .toList();
    ServiceInstanceListSupplier supplier = new Fixed(Flux.just(instances));
    RoundRobinLoadBalancer balancer =
        new RoundRobinLoadBalancer(new SimpleObjectProvider<>(supplier), SERVICE);
    return () -> Objects.requireNonNull(Mono.from(balancer.choose()).block()).getServer();
  }
}
