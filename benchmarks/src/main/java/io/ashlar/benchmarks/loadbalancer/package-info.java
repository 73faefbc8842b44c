/** Benchmarks of the choice of an endpoint, without a network. */
@NullMarked
package io.ashlar.benchmarks.loadbalancer;

import org.jspecify.annotations.NullMarked;
