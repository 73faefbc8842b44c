package io.ashlar.loadbalancer.examples;

// snippet: rotation-program
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.policy.Policies;

class Rotation {
  public static void main(String[] arguments) {
    EndpointSource servers =
        EndpointSource.fixed(
            Endpoint.of("a", "10.0.0.1", 8080), Endpoint.of("b", "10.0.0.2", 8080));
    try (LoadBalancer balancer =
        LoadBalancer.builder().source(servers).policy(Policies.roundRobin()).build()) {
      for (int i = 0; i < 4; i++) {
        String reply = balancer.call(endpoint -> "served by " + endpoint.id());
        System.out.println(reply); // a and b alternate
      }
    }
  }
}
// end
