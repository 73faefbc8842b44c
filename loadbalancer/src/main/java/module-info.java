/**
 * Balancing policies and health.
 *
 * <p>{@link io.ashlar.loadbalancer} contains the balancer and its rules for outliers, {@link
 * io.ashlar.loadbalancer.policy} its policies, {@link io.ashlar.loadbalancer.health} the active
 * health checks, and {@link io.ashlar.loadbalancer.hash} consistent hashing. Micrometer is optional
 * and only used by {@link io.ashlar.loadbalancer.LoadBalancerMetrics}.
 */
module io.ashlar.loadbalancer {
  requires transitive io.ashlar.resilience;
  requires java.net.http;
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static micrometer.core;
  requires static org.jspecify;

  exports io.ashlar.loadbalancer;
  exports io.ashlar.loadbalancer.hash;
  exports io.ashlar.loadbalancer.health;
  exports io.ashlar.loadbalancer.policy;
  exports io.ashlar.loadbalancer.ejection to
      io.ashlar.loadbalancer.proxy,
      io.ashlar.spring;

  uses io.ashlar.loadbalancer.policy.PolicyFactory;
}
