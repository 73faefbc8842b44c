package io.ashlar.benchmarks.loadbalancer;

import static java.util.Objects.requireNonNull;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.WeightedServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.SimpleObjectProvider;
import reactor.core.publisher.Flux;

/** A balancer of Spring Cloud over a fixed list, without discovery or an application context. */
final class SpringBalancer implements MeasuredBalancer {
  private static final String SERVICE = "measured";

  private final ReactorServiceInstanceLoadBalancer balancer;
  private final Request<?> request = new DefaultRequest<>(new RequestDataContext());

  private SpringBalancer(ReactorServiceInstanceLoadBalancer balancer) {
    this.balancer = balancer;
  }

  static MeasuredBalancer roundRobin(ServiceInstanceListSupplier instances) {
    return new SpringBalancer(
        new RoundRobinLoadBalancer(new SimpleObjectProvider<>(instances), SERVICE));
  }

  /** The starter's balancer is not public, because applications get it from their context. */
  static MeasuredBalancer ofStarter(ServiceInstanceListSupplier instances) {
    try {
      Constructor<?> constructor =
          Class.forName("io.ashlar.spring.cloud.ServiceBalancer")
              .getDeclaredConstructor(LoadBalancerBuilder.class, ObjectProvider.class);
      constructor.setAccessible(true);
      return new SpringBalancer(
          (ReactorServiceInstanceLoadBalancer)
              constructor.newInstance(
                  LoadBalancer.builder(), new SimpleObjectProvider<>(instances)));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the starter's balancer has changed", e);
    }
  }

  /** Returns instances whose metadata give them the weights 99 and 100 in turn. */
  static ServiceInstanceListSupplier instances(int count) {
    List<ServiceInstance> all =
        IntStream.range(0, count)
            .<ServiceInstance>mapToObj(i ->
                new DefaultServiceInstance(
                    "e" + i,
                    SERVICE,
                    "10.0.0.1",
                    8000 + i,
                    false,
                    Map.of("weight", Integer.toString(99 + i % 2))))
            .toList();
    return new FixedInstances(Flux.just(all));
  }

  /** Returns the same instances with Spring's support for weights. */
  static ServiceInstanceListSupplier weightedInstances(int count, boolean isCached) {
    var weighted = new WeightedServiceInstanceListSupplier(instances(count));
    return isCached
        ? new FixedInstances(Flux.just(requireNonNull(weighted.get().blockFirst())))
        : weighted;
  }

  @Override
  public Object choose() {
    return requireNonNull(requireNonNull(balancer.choose(request).block()).getServer());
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
