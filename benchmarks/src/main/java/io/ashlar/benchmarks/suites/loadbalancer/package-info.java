/**
 * The suite {@code loadbalancer}: the cost of choosing an endpoint, compared with the balancers of
 * Spring Cloud, Netflix and Twitter, and of finding the owner of a key, compared with Guava's hash.
 */
@NullMarked
package io.ashlar.benchmarks.suites.loadbalancer;

import org.jspecify.annotations.NullMarked;
