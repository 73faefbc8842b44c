package io.ashlar.benchmarks.loadbalancer;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import java.util.List;
import java.util.stream.IntStream;

/** Ashlar's balancer, with its default settings. */
final class AshlarBalancers {
  private AshlarBalancers() {}

  static MeasuredBalancer peakEwma(int endpoints) {
    LoadBalancer balancer = create("peak-ewma", endpoints);
    return () -> {
      Lease lease = balancer.lease();
      lease.close(Outcome.SUCCESS);
      return lease.member();
    };
  }

  static MeasuredBalancer roundRobin(int endpoints) {
    return create("round-robin", endpoints)::pick;
  }

  private static LoadBalancer create(String policy, int endpoints) {
    List<Endpoint> all =
        IntStream.range(0, endpoints)
            .mapToObj(i -> Endpoint.of("e" + i, "10.0.0.1", 8000 + i))
            .toList();
    return LoadBalancer.builder()
        .source(EndpointSource.fixed(all))
        .policy(Policies.named(policy))
        .build();
  }
}
