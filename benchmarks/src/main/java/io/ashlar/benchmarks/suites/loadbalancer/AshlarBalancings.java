package io.ashlar.benchmarks.suites.loadbalancer;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Ashlar's balancers. */
public final class AshlarBalancings {
  private AshlarBalancings() {}

  private static LoadBalancer balancer(String policy, int endpoints) {
    return LoadBalancer.builder()
        .source(
            EndpointSource.fixed(
                IntStream.range(0, endpoints)
                    .mapToObj(i -> Endpoint.of("e" + i, "10.0.0." + i, 8080))
                    .toList()))
        .policy(Policies.named(policy))
        .build();
  }

  /** Round robin. */
  public static final class RoundRobin implements Balancing {
    @Override
    public Supplier<Object> among(int endpoints) {
      return balancer("round-robin", endpoints)::pick;
    }
  }

  /** Weighted round robin in nginx's order. */
  public static final class Smooth implements Balancing {
    @Override
    public Supplier<Object> among(int endpoints) {
      return balancer("smooth-weighted-round-robin", endpoints)::pick;
    }
  }

  /** The better of two random endpoints; only the choice. */
  public static final class PeakEwma implements Balancing {
    @Override
    public Supplier<Object> among(int endpoints) {
      return balancer("peak-ewma", endpoints)::pick;
    }
  }

  /** The better of two random endpoints, including the start and the end of a call. */
  public static final class PeakEwmaCall implements Balancing {
    @Override
    public Supplier<Object> among(int endpoints) {
      LoadBalancer balancer = balancer("peak-ewma", endpoints);
      return () -> {
        Lease lease = balancer.lease();
        lease.close(Outcome.SUCCESS);
        return lease.member();
      };
    }
  }
}
