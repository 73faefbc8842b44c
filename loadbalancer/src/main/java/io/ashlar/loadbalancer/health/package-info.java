/**
 * Active health checks: probes and their schedule. They do not depend on the balancer, which uses
 * their results. The passive health check is each endpoint's circuit breaker.
 */
@NullMarked
package io.ashlar.loadbalancer.health;

import org.jspecify.annotations.NullMarked;
