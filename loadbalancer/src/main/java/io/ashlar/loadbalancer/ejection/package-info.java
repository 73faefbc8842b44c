/**
 * The length of ejections, which the balancer shares with the proxy and the Spring Boot starter.
 * This package is not part of the public API.
 */
@NullMarked
package io.ashlar.loadbalancer.ejection;

import org.jspecify.annotations.NullMarked;
