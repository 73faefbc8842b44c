package io.ashlar.benchmarks.loadbalancer;

/**
 * A balancer with one policy. Each library has a class of its own, so that a fork loads no other
 * library.
 */
interface MeasuredBalancer {
  /** Returns a balancer that takes the better of two random endpoints, and records each call. */
  static MeasuredBalancer peakEwma(String library, int endpoints) {
    return switch (library) {
      case "ashlar" -> AshlarBalancers.peakEwma(endpoints);
      case "finagle" -> new FinagleBalancer(endpoints);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Returns a balancer that takes the endpoints in turn, and records nothing. */
  static MeasuredBalancer roundRobin(String library, int endpoints) {
    return switch (library) {
      case "ashlar" -> AshlarBalancers.roundRobin(endpoints);
      case "spring" -> SpringBalancer.roundRobin(SpringBalancer.instances(endpoints));
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Returns a balancer of Spring Cloud for endpoints with the weights 99 and 100. */
  static MeasuredBalancer weighted(String library, int endpoints, boolean isCached) {
    var instances = SpringBalancer.weightedInstances(endpoints, isCached);
    return switch (library) {
      case "ashlar-spring" -> SpringBalancer.ofStarter(instances);
      case "spring" -> SpringBalancer.roundRobin(instances);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Chooses an endpoint, and returns an object that identifies it. */
  Object choose();
}
