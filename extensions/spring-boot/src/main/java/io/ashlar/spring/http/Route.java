package io.ashlar.spring.http;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.resilience.Guard;
import java.util.Set;
import org.springframework.http.HttpMethod;

/** The settings, guards and load balancer of one service. */
record Route(
    HttpProperties.Service service, Guard guard, Guard withoutRetry, LoadBalancer balancer) {
  private static final Set<String> IDEMPOTENT =
      Set.of("GET", "HEAD", "OPTIONS", "PUT", "DELETE", "TRACE");

  Guard guardFor(HttpMethod method) {
    return IDEMPOTENT.contains(method.name()) ? guard : withoutRetry;
  }
}
