/**
 * Ashlar's balancer as a plug-in of Spring Cloud LoadBalancer, configured by {@code
 * ashlar.spring-cloud}.
 */
@NullMarked
package io.ashlar.spring.cloud;

import org.jspecify.annotations.NullMarked;
